// SPDX-License-Identifier: MIT
// The list of probes. Those that do not vote come first, each with the reason.
import { may, session } from '../api.js';
import { t } from '../i18n.js';
import { Age, title } from '../marks.jsx';
import { Table } from '../ui/parts.jsx';
import { probes, ready } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { AddProbe } from './add.jsx';
import { Reason } from './reason.jsx';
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

/** A customer does not operate the shared probes, and knows them by their regions, as in alerts. @param {Probe} p */
export const isOwn = (p) => session.value?.organizations === null || Boolean(p.organization);

/** @param {{ p: Probe }} props */
export const Standing = ({ p }) => <Badge state={SIGN[p.standing] ?? 'undetermined'}>{t(p.standing)}</Badge>;

/** @param {Probe} p */
const row = (p) => [
  isOwn(p) ? (
    <>
      <a href={`/probes/${encodeURIComponent(p.name)}`}>{p.name}</a>
      <small>{title(p.region)}</small>
    </>
  ) : (
    title(p.region)
  ),
  <>
    <Standing p={p} />{' '}
    {isOwn(p) && p.standing !== 'voting' && (
      <div class="small">
        <Reason p={p} />
      </div>
    )}
  </>,
  p.heard_at ? t(`st_${p.self_test}`) : '–',
  p.standing === 'voting' ? t('now') : p.heard_at ? <Age at={p.heard_at} /> : '–',
  p.monitors ?? '–',
  p.software?.split('/')[1] ?? '–',
];

export function Probes() {
  const votes = (/** @type {Probe} */ p) => Number(p.standing === 'voting');
  const list = [...probes.value].sort((a, b) => votes(a) - votes(b) || (a.region + a.name < b.region + b.name ? -1 : 1));
  const n = list.filter(votes).length;
  const headline = !list.length ? t('no_probes') : n === list.length ? t('probes_all', { n }) : t('probes_some', { n, of: list.length });
  return (
    <>
      <PageHeader title={ready.value ? headline : t('loading')} />
      {list.length > 0 && (
        <div class="probes">
          <Table items={list} heads={['probe', 'standing', 'self_test', 'heard', 'checks', 'version']} id={(p) => p.id} row={row} />
        </div>
      )}
      {may('operator') && <AddProbe />}
    </>
  );
}
