// SPDX-License-Identifier: MIT
// One monitor: first its regions, what is wrong and what to do about it, then its history, its recent checks, and the details.
import { useEffect, useRef, useState } from 'preact/hooks';
import { AlertSummary } from '../alert/summary.jsx';
import { useLive } from '../answer.js';
import { get, present } from '../api.js';
import { Heartbeat } from '../history/heartbeat.jsx';
import { Availability, History } from '../history/history.jsx';
import { Outages } from '../history/outages.jsx';
import { Runs } from '../history/runs.jsx';
import { labelState, labelText } from '../home/label.js';
import { lang, t } from '../i18n.js';
import { withHosts } from '../marks.jsx';
import { isNamed, organizationTitle } from '../organizations.js';
import { RegionalOutages } from '../regions/outages.jsx';
import { isPhone } from '../list/layout.js';
import { RegionTiles } from '../regions/tiles.jsx';
import { monitors } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Panel } from '../ui/panel.jsx';
import { Actions } from './actions.jsx';
import { Details } from './details.jsx';
import { Hosts } from './hosts.jsx';
import { Regions } from './regions.jsx';
import { MissingMonitor } from './removed.jsx';
import { Dispute, Silences, StateSummary, Waking, Weaknesses, isTroubled } from './state.jsx';
import { useSeats } from '../one_seat/one_seat.js';
/** @import { Alert } from '../types' */
/** @import { Missing } from './removed.jsx' */

/** An outage leads, then the other critical alerts. @param {Alert} a */
const rank = (a) => (a.kind === 'down' ? 0 : a.severity === 'critical' ? 1 : 2);

/** All that the top of the page needs. It comes from the coordinator's memory, so it does not wait for the store. @param {string} id */
async function load(id) {
  const name = encodeURIComponent(id);
  const [m, e, open, offers] = await Promise.all([
    get(`/monitors/${name}?effective=true`),
    get(`/monitors/${name}/explain?lang=${lang.value}`),
    get(`/alerts?state=open&monitor=${name}&lang=${lang.value}`).catch((refused) => refused),
    get(`/monitors/${name}/actions`),
  ]);
  if (open instanceof Error) throw open; // after the others, whose error for an unknown monitor is clearer
  /** @type {Alert[]} */
  const alerts = open.items;
  const regions = (await get(`/overview/figures?regions=true&ids=${m.id}`)).items[0]?.regions ?? [];
  return { m, e, alerts: alerts.sort((x, y) => rank(x) - rank(y)), offers: offers.items, regions };
}

/** @param {string} id */
async function loadResults(id) {
  const { items } = await get(`/monitors/${encodeURIComponent(id)}/results?limit=500&lang=${lang.value}`);
  return { items, at: present() };
}

/** @param {{ id: string, onMissing: (missing: Missing) => void }} props */
function Page({ id, onMissing }) {
  const head = monitors.value.find((x) => x.id === id || x.name === id);
  // The address may have a name. The id outlasts a rename, which would otherwise look like a removal.
  const last = useRef({ id, name: /** @type {string | undefined} */ (undefined) });
  const { value, replace, refused, error } = useLive(() => load(last.current.id), [lang.value, head?.label]),
    recent = useLive(() => loadResults(last.current.id), [lang.value, head?.label]);
  useSeats(value?.e.rule?.seats);
  if (value) last.current = value.m;
  useEffect(() => {
    if (refused?.isMissing) onMissing({ id: last.current.id, name: last.current.name, error });
  }, [refused]);
  if (!value && error && !refused?.isMissing) return <PageHeader title={t('not_found')} description={error} />;
  if (!value)
    return (
      <>
        <PageHeader title={<bdi>{head?.name ?? t('loading')}</bdi>} back={{ href: '/', text: t('overview') }} />
        <Loading rows={6} />
      </>
    );
  const { m, e, alerts, offers, regions } = value,
    results = recent.value?.items ?? [],
    urgent = alerts.length > 0 || isTroubled(e),
    organization = m.organization ?? '',
    tiles = regions.length > 1 && <RegionTiles id={m.id} results={regions} />,
    // On a phone, an alert needs the whole first screen, and it names the regions too.
    isAlertFirst = isPhone.value && alerts.length > 0;
  return (
    <div class="monitor">
      <PageHeader
        title={<bdi>{m.name}</bdi>}
        badge={
          <Badge large state={labelState(e.label)}>
            {labelText(e.label)}
          </Badge>
        }
        description={<bdi>{m.type === 'heartbeat' ? t('l_type_heartbeat') : withHosts(m.target, m.request?.other_hosts?.length)}</bdi>}
        back={
          isNamed(organization)
            ? { href: `/?org=${encodeURIComponent(organization)}`, text: organizationTitle(organization) }
            : { href: '/', text: t('overview') }
        }
      >
        <Actions offers={offers} monitor={m} alert={alerts[0]} urgent={urgent} onChange={() => load(m.id).then(replace, () => {})} />
      </PageHeader>
      <div class="stack">
        {!isAlertFirst && tiles}
        <Silences e={e} m={m} />
        {alerts.map((a, i) => (
          <AlertSummary key={a.id} a={a} votes={e.votes} regions={e.regions} memo={i === 0 ? m.memo : undefined} brief={i > 0} linked />
        ))}
        {isAlertFirst && tiles}
        {alerts.length === 0 ? <StateSummary m={m} e={e} results={results} /> : <Dispute e={e} />}
        <Hosts seen={e.votes.filter((v) => v.fate === 'counted' || v.fate === 'same-seat')} />
        <Waking e={e} />
        <Weaknesses e={e} />
        <Availability id={m.id} state={e.state} />
        {m.type === 'heartbeat' && (
          <Panel title={t('monitor_job')}>
            <Heartbeat id={m.id} />
          </Panel>
        )}
        {m.type === 'heartbeat' && <Runs id={m.id} state={e.state} />}
        <History m={m} />
        <Outages m={m} state={e.state} alerts={alerts.length} />
        {m.type !== 'heartbeat' && <RegionalOutages id={m.id} states={regions.map((r) => r.verdict).join() + alerts.length} />}
        {m.type !== 'heartbeat' && <Regions m={m} recent={recent.value} error={recent.error} explained={e} />}
        <Details m={m} e={e} results={results} memo={urgent ? undefined : m.memo} />
      </div>
    </div>
  );
}

/** The page of a missing monitor is taken away, which ends its requests. @param {{ id: string }} props */
function PageOrMissing({ id }) {
  const [missing, setMissing] = useState(/** @type {Missing | null} */ (null));
  return missing ? <MissingMonitor {...missing} /> : <Page id={id} onMissing={setMissing} />;
}

/** The key keeps the responses about one monitor off the page of the next. @param {{ id: string }} props */
export const Monitor = ({ id }) => <PageOrMissing key={id} id={id} />;
