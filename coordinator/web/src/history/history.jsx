// SPDX-License-Identifier: MIT
// The past of a monitor: its availability, and one period in detail. The URL has the period and the view.
import { useEffect } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, may, present } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { duration, lang, t } from '../i18n.js';
import { State, title } from '../marks.jsx';
import { Table } from '../ui/parts.jsx';
import { place } from '../place.js';
import { Loading } from '../ui/loading.jsx';
import { Panel } from '../ui/panel.jsx';
import { Chart, Fold, RENEW_MS, Segments, minute, useGraph } from './chart.jsx';
import { Share } from './share.jsx';
import { DAY_MS, changeUrl, query, viewOfUrl } from './view.js';
/** @import { PartialMonitor as Monitor } from '../types' */

/** The days of each range. @type {Record<string, number>} */
const RANGES = { '24h': 1, '7d': 7, '30d': 30, '90d': 90 };
const STATES_SHOWN = 100;
/** @param {number} days */
const rangeText = (days) => (days === 1 ? t('range_day') : duration(days * DAY_MS));

/** @param {{ id: string, state: string }} props */
export function Availability({ id, state }) {
  const { value, error } = useAnswer(() => get(`/monitors/${id}/availability`), [id, state], RENEW_MS);
  /** @type {{ days: number, available?: number | null, observed?: number, down_s?: number }[]} */
  const periods = value?.items ?? Object.values(RANGES).map((days) => ({ days }));
  return (
    <section aria-label={t('available')}>
      <Problem error={error} />
      <dl class="availability">
        {periods.map(({ days, available, observed = 0, down_s }) => (
          <div key={days} class="panel">
            <dt>{t('monitor_availability', { range: rangeText(days) })}</dt>
            <dd>
              <b>{available == null ? '–' : `${available} %`}</b>
              {Boolean(down_s) && <small>{t('uptime_down', { time: duration((down_s ?? 0) * 1000) })}</small>}
              {available != null && observed < 95 && (
                <small>{t('uptime_observed', { n: observed < 1 ? '< 1' : Math.floor(observed) })}</small>
              )}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

/** @typedef {{ id: string, from: string, to: string }} Period */

/** The times in which the monitor was not up, newest first. @param {Period} props */
function States({ id, from, to }) {
  const { value, error } = useAnswer(() => get(`/monitors/${id}/ledger?${query({ from, to })}`), [id, from, to]);
  /** @type {{ state: string, from: string, seconds: number, case: string | null }[]} */
  const items = (value?.items ?? []).filter((/** @type {{ state: string }} */ s) => !['up', 'not_watched'].includes(s.state)).reverse();
  if (items.length === 0) return value ? <p class="quiet">{t('period_no_states')}</p> : <Problem error={error} />;
  return (
    <>
      <Table
        items={items.slice(0, STATES_SHOWN)}
        heads={['chart_time', 'state', 'period_duration', 'period_alert']}
        id={(s) => s.from}
        row={(s) => [
          minute(s.from),
          <State key="state" state={s.state.replace('_unseen', '')} />,
          duration(s.seconds * 1000),
          s.case ? <a href={`/alerts/${s.case}`}>{s.case}</a> : '–',
        ]}
      />
      {items.length > STATES_SHOWN && <p class="quiet">{t('period_more', { n: items.length - STATES_SHOWN })}</p>}
    </>
  );
}

/** How often each region has reported each reason. @param {Period} props */
function Reasons({ id, from, to }) {
  const step = Date.parse(to) - Date.parse(from) > DAY_MS ? '6h' : '1m';
  const { value, error } = useAnswer(
    () => get(`/monitors/${id}/history?${query({ from, to, step, lang: lang.value })}`),
    [id, from, to, lang.value],
  );
  /** @type {Map<string, { region: string | null, reason: string, n: number }>} */
  const sums = new Map();
  for (const { region, reasons } of value?.steps ?? [])
    for (const [reason, n] of Object.entries(reasons)) {
      const key = `${reason} ${region}`;
      sums.set(key, { region, reason, n: n + (sums.get(key)?.n ?? 0) });
    }
  if (sums.size === 0) return <Problem error={error} />;
  return (
    <Table
      items={[...sums.values()].sort((a, b) => b.n - a.n)}
      heads={['period_reason', 'region', 'period_checks']}
      id={(x) => `${x.reason} ${x.region}`}
      row={(x) => [value?.reason_texts?.[x.reason] ?? x.reason, title(x.region), String(x.n)]}
    />
  );
}

/** Whether a bar of the overview has led here, to the results of its period. */
const wantsResults = () => place.value.hash === '#results';

/** @param {{ m: Monitor }} props */
function Past({ m }) {
  const view = viewOfUrl(),
    { range, length } = chosenRange();
  const { value: graph, error } = useGraph(
    m.id,
    view,
    () => [present() - length, present()],
    [range],
    m.type !== 'heartbeat' && !place.value.searchParams.has('range'),
  );
  useEffect(() => {
    if (graph && wantsResults()) document.querySelector('.history')?.scrollIntoView();
  }, [Boolean(graph)]);
  if (!graph)
    return error ? (
      <Problem error={error} />
    ) : (
      <div class={m.type === 'heartbeat' ? undefined : 'chart-pending'}>
        <Loading />
      </div>
    );
  const { from, to } = graph;
  if (m.type === 'heartbeat') return <States id={m.id} from={from} to={to} />;
  return (
    <>
      <Problem error={error} />
      <Chart graph={graph} view={view} change={changeUrl} />
      <Fold title={t('period_details')} opened={wantsResults()}>
        <States id={m.id} from={from} to={to} />
        <Reasons id={m.id} from={from} to={to} />
      </Fold>
      {may('editor') && (
        <Fold title={t('share_graph')}>
          <Share m={m} period={view.from || view.to ? { from, to } : { last: range }} />
        </Fold>
      )}
    </>
  );
}

/** The range in the URL, and its length in milliseconds. */
export function chosenRange() {
  const wanted = place.value.searchParams.get('range') ?? '',
    range = Object.hasOwn(RANGES, wanted) ? wanted : '24h';
  return { range, length: RANGES[range] * DAY_MS };
}

/** @param {{ label: string }} props */
export function RangeSwitch({ label }) {
  const view = viewOfUrl();
  return (
    <Segments
      label={label}
      options={Object.fromEntries(Object.entries(RANGES).map(([name, days]) => [name, rangeText(days)]))}
      value={view.from || view.to ? null : chosenRange().range}
      choose={(name) => changeUrl({ range: name, from: '', to: '' })}
    />
  );
}

/** @param {{ m: Monitor }} props */
export function History({ m }) {
  return (
    <Panel
      class="history"
      title={t(m.type === 'heartbeat' ? 'period_history' : 'monitor_response_time')}
      actions={<RangeSwitch label={t('share_period')} />}
    >
      <Past m={m} />
    </Panel>
  );
}
