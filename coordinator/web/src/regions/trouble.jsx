// SPDX-License-Identifier: MIT
// The overview's line for each region with trouble.
import { t } from '../i18n.js';
import { title } from '../marks.jsx';
import { Callout } from '../ui/callout.jsx';
import { failuresOf, regionNames } from './names.js';
import { troubleText, useRegionStatus } from './status.js';

export function RegionTrouble() {
  const troubled = useRegionStatus().value?.filter((r) => r.trouble !== 'none') ?? [],
    silent = troubled.filter((r) => r.trouble === 'silent');
  // Many regions fall silent together when the coordinator loses its network, and share a line.
  const lines = troubled.filter((r) => r.trouble !== 'silent' || r === silent[0]);
  return (
    lines.length > 0 && (
      <div class="region-trouble">
        {lines.map((r) => (
          <Callout key={r.name} tone="degraded" role="status">
            <bdi>{troubleText(r, r.trouble === 'silent' ? regionNames(silent.map((x) => x.name)) : title(r.name))}</bdi>{' '}
            <a href={r.trouble === 'failing' ? failuresOf(r.name) : '/regions'}>
              {t(r.trouble === 'failing' ? 'regions_show_monitors' : 'regions_show')}
            </a>
          </Callout>
        ))}
      </div>
    )
  );
}
