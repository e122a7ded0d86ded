// SPDX-License-Identifier: MIT
// Warns that the votes of several probes come from one provider, host or address, and so can fail together.
import { t } from './i18n.js';
import { title } from './marks.jsx';
import { Callout } from './ui/callout.jsx';
/** @import { Explanation, SharedPlace } from './types' */

/** @type {Record<string, string>} */
const WORDS = { provider: 'place_provider', host: 'place_host', address: 'place_address' };

/** @param {SharedPlace} p */
function describe(p, unit = t(p.seats === p.regions.length ? 'unit_region' : 'unit_location')) {
  const names = (p.probes ?? p.regions.map(title)).join(', '),
    members = p.kind === 'address' && p.name ? `${p.name}: ${names}` : names,
    place = t(WORDS[p.kind], { name: p.name ?? '', members });
  if (p.monitors) return t('place_monitors', { place, n: p.monitors });
  return t(p.holds_quorum ? 'place_quorum' : 'place_votes', { place, n: p.seats ?? 0, unit });
}

/** @param {{ places: SharedPlace[] | undefined, left?: Explanation['tolerance_left'], unit?: string }} props */
export function SharedPlaces({ places, left, unit }) {
  if (!places?.length) return null;
  const decides = places.some((p) => p.monitors || p.holds_quorum);
  return (
    <Callout tone={decides ? 'degraded' : 'neutral'}>
      <bdi>{places.map((p) => describe(p, unit)).join(' ')}</bdi>
      {left && left.broken_path + left.silent > 0 && ` ${t('place_left', { broken: left.broken_path, silent: left.silent, unit })}`}
      {left && left.broken_path + left.silent === 0 && !decides && ` ${t('place_none', { unit })}`}
    </Callout>
  );
}
