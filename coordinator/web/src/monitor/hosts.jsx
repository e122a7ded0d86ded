// SPDX-License-Identifier: MIT
// One row for each host of a monitor that has several.
import { t } from '../i18n.js';
import { byRegion, sawWords, title } from '../marks.jsx';
import { Badge } from '../ui/badge.jsx';
import { Panel } from '../ui/panel.jsx';
/** @import { Seen } from '../types' */

/** @typedef {Pick<Seen, 'addresses'> & { region: string | null }} Witness A vote, a result, or what an alert has observed. */

const WORST_FIRST = ['down', 'warning', 'none', 'up'];

/** @param {{ host: string, seen: Witness[] }} props */
function Host({ host, seen }) {
  const all = seen.flatMap(({ region, addresses }) => (addresses ?? []).filter((f) => f.host === host).map((f) => ({ ...f, region })));
  const [worst] = all.sort((a, b) => WORST_FIRST.indexOf(a.verdict) - WORST_FIRST.indexOf(b.verdict)),
    alike = all.filter((f) => f.verdict === worst.verdict);
  const where = alike.length < all.length && t('hosts_only_from', { regions: alike.map((f) => title(f.region)).join(', ') });
  return (
    <tr>
      <th scope="row">
        <bdi>{host}</bdi>
      </th>
      <td>
        <Badge state={worst.verdict} />
      </td>
      <td>
        <bdi>{worst.reason === 'http.left_host' ? t('hosts_redirects') : sawWords(worst)}</bdi>
        <small class="mono">{[worst.address, where].filter(Boolean).join(' · ')}</small>
      </td>
    </tr>
  );
}

/** Shows the worst finding of each host. @param {{ seen: Witness[] }} props */
export function Hosts({ seen }) {
  const hosts = [...new Set(seen.flatMap((r) => r.addresses ?? []).flatMap((f) => f.host ?? []))];
  if (hosts.length === 0) return null;
  return (
    <Panel id="hosts" title={t('hosts')}>
      <table class="evidence hosts">
        <tbody>
          {hosts.map((host) => (
            <Host key={host} host={host} seen={[...seen].sort(byRegion)} />
          ))}
        </tbody>
      </table>
    </Panel>
  );
}
