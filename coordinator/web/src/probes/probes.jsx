// SPDX-License-Identifier: MIT
// The list of probes. Those that do not vote come first, each with the reason.
import { may, session } from '../api.js';
import { clock, t } from '../i18n.js';
import { Age, Mark, title } from '../marks.jsx';
import { probes, ready } from '../store.js';
import { AddProbe } from './add.jsx';
/** @import { Probe } from '../types' */

/** @type {Record<string, string>} */
const SIGN = {
  voting: 'up',
  lost: 'down',
  'never-seen': 'undetermined',
  drained: 'paused',
  revoked: 'paused',
  twins: 'degraded',
  quarantined: 'degraded',
  excluded: 'down',
};
/** The standings whose cause is on the probe's own host. */
const LOCAL = ['lost', 'never-seen', 'excluded'];

/** A customer does not operate the shared probes, and knows them by their regions, as in alerts. @param {Probe} p */
const isOwn = (p) => session.value?.organizations === null || Boolean(p.organization);

/** @param {{ p: Probe }} props */
export const Standing = ({ p }) => (
  <span class={`state t-${SIGN[p.standing] ?? 'undetermined'}`}>
    <Mark state={SIGN[p.standing] ?? 'undetermined'} />
    {t(p.standing)}
  </span>
);

/** @param {{ p: Probe }} props */
export const Reason = ({ p }) => (
  <>
    {t(`r_${p.standing}`, { at: p.heard_at ? clock(p.heard_at) : '–' })} {LOCAL.includes(p.standing) && <code>quorate-probe doctor</code>}
  </>
);

/** @param {{ p: Probe }} props */
const Row = ({ p }) => (
  <tr>
    <td class="c-state">
      <Standing p={p} />
    </td>
    <th scope="row">
      {isOwn(p) ? (
        <>
          <a href={`/probes/${encodeURIComponent(p.name)}`}>
            <bdi>{p.name}</bdi>
          </a>
          <small>{title(p.region)}</small>
        </>
      ) : (
        <bdi>{title(p.region)}</bdi>
      )}
    </th>
    <td class="c-why">{isOwn(p) && <Reason p={p} />}</td>
    <td>{p.heard_at ? t(`st_${p.self_test}`) : '–'}</td>
    <td class="num">{p.standing === 'voting' ? t('now') : p.heard_at ? <Age at={p.heard_at} /> : '–'}</td>
    <td class="num">{p.monitors ?? '–'}</td>
    <td class="quiet">{p.software?.split('/')[1] ?? '–'}</td>
  </tr>
);

export function Probes() {
  const votes = (/** @type {Probe} */ p) => Number(p.standing === 'voting');
  const list = [...probes.value].sort((a, b) => votes(a) - votes(b) || (a.region + a.name < b.region + b.name ? -1 : 1));
  const n = list.filter(votes).length;
  const heads = ['standing', 'probe', 'why', 'self_test', 'heard', 'checks', 'version'];
  return (
    <>
      <h1>
        {!ready.value
          ? t('loading')
          : !list.length
            ? t('no_probes')
            : n === list.length
              ? t('probes_all', { n })
              : t('probes_some', { n, of: list.length })}
      </h1>
      <table class="problems probes" hidden={!list.length}>
        <thead>
          <tr>
            {heads.map((h) => (
              <th key={h} class={h === 'heard' || h === 'checks' ? 'num' : ''}>
                {t(h)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {list.map((p) => (
            <Row key={p.id} p={p} />
          ))}
        </tbody>
      </table>
      {may('operator') && <AddProbe />}
    </>
  );
}
