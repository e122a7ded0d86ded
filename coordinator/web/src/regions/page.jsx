// SPDX-License-Identifier: MIT
// Each region with its probes, the monitors that fail only there, and its speed. Those with trouble come first.
import { MapPin } from 'lucide';
import { may } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { number, t } from '../i18n.js';
import { distinctName } from '../organizations.js';
import { Standing, isOwn } from '../probes/probes.jsx';
import { probes } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Empty } from '../ui/empty.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Panel } from '../ui/panel.jsx';
import { Table } from '../ui/parts.jsx';
import { failuresOf } from './names.js';
import { headline, isIdle, isUnproven, timesOf, useRegionStatus } from './status.js';
/** @import { RegionStatus } from './status.js' */

const NAMED = 5;
/** The state whose colour and icon each trouble has. The worst comes first. */
const STATES = { silent: 'undetermined', failing: 'down', partly_silent: 'undetermined', slow: 'degraded', none: 'up' };

/** @param {RegionStatus} r */
const rank = (r) => Object.keys(STATES).indexOf(r.trouble);

/** @param {{ r: RegionStatus }} props */
function State({ r }) {
  if (isIdle(r)) return <Badge state="paused">{t('regions_idle')}</Badge>;
  if (isUnproven(r)) return <Badge state="undetermined">{t('regions_unproven')}</Badge>;
  return <Badge state={STATES[r.trouble]}>{t(`regions_trouble_${r.trouble}`)}</Badge>;
}

/** @param {{ region: string }} props */
function Probes({ region }) {
  const list = probes.value.filter((p) => p.region === region);
  return list.length === 0 ? (
    '–'
  ) : (
    <ul class="region-probes">
      {list.map((p) => (
        <li key={p.id}>
          {isOwn(p) && <a href={`/probes/${encodeURIComponent(p.name)}`}>{p.name}</a>}
          {(p.standing !== 'voting' || !isOwn(p)) && <Standing p={p} />}
          {p.address && <code>{p.address}</code>}
        </li>
      ))}
    </ul>
  );
}

/** @param {{ r: RegionStatus }} props */
function Failures({ r }) {
  const { count, monitors } = r.failing_only_here;
  return (
    <>
      {count ? (
        <a href={failuresOf(r.name)}>{t('regions_count', { n: number(count), of: number(r.monitors) })}</a>
      ) : r.trouble === 'silent' || isIdle(r) ? (
        '–'
      ) : (
        t('regions_no_failure', { of: number(r.monitors) })
      )}
      {count > 0 && (
        <small>
          {monitors.slice(0, NAMED).map((m, i) => (
            <>
              {i > 0 && t('regions_comma')}
              <a key={m.id} href={`/monitors/${m.id}`}>
                <bdi>{distinctName(m)}</bdi>
              </a>
            </>
          ))}
          {count > NAMED && ' …'}
        </small>
      )}
      {r.failing > count && <small>{t('regions_shared_failures', { n: number(r.failing) })}</small>}
    </>
  );
}

/** @param {{ r: RegionStatus }} props */
const Speed = ({ r }) => (
  <>
    <span class={r.speed === 'slower' ? 't-degraded' : undefined}>{t(`regions_speed_${r.speed}`)}</span>
    {r.sample && (
      <small>{t(r.sample.day_before ? 'regions_day_before' : 'regions_earliest', { ...timesOf(r), n: r.sample.monitors })}</small>
    )}
  </>
);

/** @param {RegionStatus} r @param {boolean} canCompare There are other regions. */
const row = (r, canCompare) => [
  r.failing_only_here.count ? <a href={failuresOf(r.name)}>{r.title ?? r.name}</a> : (r.title ?? r.name),
  <State key="state" r={r} />,
  <Probes key="probes" region={r.name} />,
  ...(canCompare ? [<Failures key="failures" r={r} />] : []),
  <Speed key="speed" r={r} />,
];

export function RegionsPage() {
  const { value, error } = useRegionStatus(),
    canCompare = value?.length !== 1;
  return (
    <>
      <PageHeader title={<bdi>{headline(value)}</bdi>} description={canCompare ? t('regions_about') : undefined}>
        <Button href="/probes">{t(may('operator') ? 'regions_manage' : 'probes')}</Button>
      </PageHeader>
      <Problem error={error} />
      {!value && !error && <Loading />}
      {value?.length === 0 && <Empty icon={MapPin} text={t('no_probes')} />}
      {value && value.length > 0 && (
        <Panel class="region-status">
          <Table
            items={[...value].sort((a, b) => rank(a) - rank(b))}
            heads={['region', 'standing', 'probes', ...(canCompare ? ['regions_only_here'] : []), 'regions_speed']}
            id={(r) => r.name}
            row={(r) => row(r, canCompare)}
          />
          {probes.value.some((p) => p.address) && <p class="small">{t('regions_addresses')}</p>}
        </Panel>
      )}
    </>
  );
}
