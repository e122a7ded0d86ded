// SPDX-License-Identifier: MIT
// Can an alert be trusted? Probes that do not vote come first, each with the command that helps.
import { may, session } from './api.js';
import { clock, t } from './i18n.js';
import { Age, Mark, title } from './marks.jsx';
import { probes, ready } from './store.js';
/** @import { Probe } from './types' */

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
/** The command that helps; %s is the name of the probe. @type {Record<string, string>} */
const REMEDY = {
  lost: 'quorate-probe doctor',
  'never-seen': 'quorate-probe doctor',
  excluded: 'quorate-probe doctor',
  drained: 'quorate probe undrain %s',
  revoked: 'quorate probe token %s',
  twins: 'quorate probe token %s',
};

/** A customer does not operate the shared probes, and knows them by their regions, as in alerts. @param {Probe} p */
const isOwn = (p) => session.value?.organizations === null || Boolean(p.organization);

/** @param {{ p: Probe }} props */
const Row = ({ p }) => (
  <tr>
    <td class="c-state">
      <span class={`state t-${SIGN[p.standing] ?? 'undetermined'}`}>
        <Mark state={SIGN[p.standing] ?? 'undetermined'} />
        {t(p.standing)}
      </span>
    </td>
    <th scope="row">
      <bdi>{isOwn(p) ? p.name : title(p.region)}</bdi>
      {isOwn(p) && <small>{title(p.region)}</small>}
    </th>
    <td class="c-why">
      {isOwn(p) && t(`r_${p.standing}`, { at: p.heard_at ? clock(p.heard_at) : '–' })}
      {isOwn(p) && REMEDY[p.standing] && (
        <>
          {' '}
          <code>{REMEDY[p.standing].replace('%s', p.name)}</code>
        </>
      )}
    </td>
    <td>{p.heard_at ? t(`st_${p.self_test}`) : '–'}</td>
    <td class="num">{p.standing === 'voting' ? t('now') : p.heard_at ? <Age at={p.heard_at} /> : '–'}</td>
    <td class="num">{p.monitors ?? '–'}</td>
    <td class="quiet">{p.software?.split('/')[1] ?? '–'}</td>
  </tr>
);

/** What a new installation lacks. */
export const FirstProbes = () => (
  <>
    <p class="lead">{t('first_probes')}</p>
    <pre>
      {`sudo quorate region add tokyo
sudo quorate probe add tokyo-1 --region tokyo >tokyo-1.join
sudo quorate-probe join <tokyo-1.join   # ${t('on_probe')}`}
    </pre>
  </>
);

export function Probes() {
  const votes = (/** @type {Probe} */ p) => Number(p.standing === 'voting');
  const list = [...probes.value].sort((a, b) => votes(a) - votes(b) || (a.region + a.name < b.region + b.name ? -1 : 1));
  const n = list.filter(votes).length;
  if (ready.value && !list.length)
    return (
      <>
        <h1>{t('no_probes')}</h1>
        {may('operator') && <FirstProbes />}
      </>
    );
  const heads = ['standing', 'probe', 'why', 'self_test', 'heard', 'checks', 'version'];
  return (
    <>
      <h1>{!ready.value ? t('loading') : n === list.length ? t('probes_all', { n }) : t('probes_some', { n, of: list.length })}</h1>
      <table class="problems probes">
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
    </>
  );
}
