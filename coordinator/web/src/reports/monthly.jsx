// SPDX-License-Identifier: MIT
// The report of a month, as a customer receives it: each SLO met or missed, the availability of each monitor, and the outages.
import { ChartColumn, ChevronLeft, ChevronRight, Download } from 'lucide';
import { useMemo } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, send } from '../api.js';
import { csv, save } from '../csv.js';
import { Problem } from '../forms/form.jsx';
import { duration, lang, monthName, number, t } from '../i18n.js';
import { organizationTitle } from '../organizations.js';
import { Table } from '../ui/parts.jsx';
import { go, place, where } from '../place.js';
import { now } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Empty } from '../ui/empty.jsx';
import { Field } from '../ui/field.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Panel } from '../ui/panel.jsx';
import { inZone, monthAt, percent, shift } from './format.js';
import { Print } from './print.jsx';
/** @import { Api, Availability } from '../types' */
/** @typedef {Api<'monthly_report'>} Report */

/** The coordinator reads the ledger of every monitor. */
const TIMEOUT_MS = 60000;

/** @param {number} seconds */
const long = (seconds) => (seconds ? duration(seconds * 1000) : '–');
/** Time that nobody observed: too few probes responded, or the coordinator was away. @param {Availability} a */
const unknown = (a) => a.seconds.undetermined + a.seconds.not_watched;
/** @param {Report} report */
const hasSeveral = (report) => report.monitors.some((a) => a.organization !== report.monitors[0].organization);
/** @param {Report} report @param {Pick<Availability, 'organization' | 'name'>} a */
const nameIn = (report, a) => (hasSeveral(report) ? `${organizationTitle(a.organization ?? '')}/${a.name}` : a.name);

/** @param {Report} report */
const hasExcluded = (report) => report.monitors.some((a) => a.seconds.excluded > 0);
/** @param {Report} report */
const hasDegraded = (report) => report.lines.some((a) => a.seconds.degraded > 0);

/** @param {string} key @param {number} n of the rows that a table leaves out */
const omitted = (key, n) => n > 0 && t(key, { n: number(n) });

/** Worse days are taller, so that they stand out on paper too. @param {number} index @param {string | null} state */
function dayBar(index, state) {
  const inset = state === 'down' ? 0 : state === 'degraded' ? 1 : 3;
  return `M${index * 6} ${inset}h4v${14 - 2 * inset}h-4z`;
}

/** @param {{ days: (string | null)[] }} props */
const Days = ({ days }) => (
  <svg
    class="days"
    width={days.length * 6}
    height="14"
    role="img"
    aria-label={t('report_days_down', { n: days.filter((x) => x === 'down').length })}
  >
    {days.map((state, i) => (
      <path key={i} fill={state ? `var(--${state}-fill)` : 'var(--sunken)'} d={dayBar(i, state)} />
    ))}
  </svg>
);

/** An average of all monitors would hide the one that failed. @param {Report} report */
function headline({ objectives, lines, outage_count: all, excluded_outage_count: excluded }) {
  const count = all - excluded;
  const judged = objectives.filter((o) => o.met !== null);
  const outages = t(excluded ? 'report_outages_excluded' : 'report_outages', { n: count, excluded });
  if (judged.length) return `${t('report_met', { n: judged.filter((o) => o.met).length, of: judged.length })} · ${outages}`;
  if (lines.every((a) => a.available === null)) return t('report_empty');
  return count ? `${t('report_lowest', { percent: percent(lines[0].available), name: lines[0].name ?? '' })} · ${outages}` : outages;
}

/** @param {{ report: Report }} props */
const Objectives = ({ report }) => (
  <Panel id="slos" title={t('slos')} flush>
    <Table
      items={report.objectives}
      heads={['slo', 'slo_target', 'available', 'slo_result']}
      id={(o) => `${o.organization}/${o.name}`}
      row={(o) => [
        nameIn(report, { ...o, name: o.title ?? o.name }),
        `${o.target} %`,
        percent(o.available),
        o.met === null ? (
          '–'
        ) : (
          <Badge state={o.met ? 'up' : 'down'}>
            {t(o.met ? 'slo_met' : 'slo_missed')} {report.open && t('slo_so_far')}
          </Badge>
        ),
      ]}
    />
  </Panel>
);

/** @param {{ report: Report, excluded: boolean }} props */
const Monitors = ({ report, excluded }) => (
  <Panel
    id="figures"
    title={t('monitors')}
    description={omitted('report_more_monitors', report.monitors.length - report.lines.length)}
    flush
  >
    <Table
      items={report.lines}
      heads={[
        'monitor',
        'report_days',
        'available',
        'down',
        ...(hasDegraded(report) ? ['degraded'] : []),
        'maintenance',
        ...(excluded ? ['report_not_counted'] : []),
        'not_known',
        'report_p95',
      ]}
      id={(a) => `${a.monitor_id}`}
      row={(a) => [
        nameIn(report, a),
        <Days key="days" days={a.days.map((state, i) => (a.excluded_days.includes(i + 1) ? 'undetermined' : state))} />,
        percent(a.available),
        long(a.seconds.down),
        ...(hasDegraded(report) ? [long(a.seconds.degraded)] : []),
        long(a.seconds.maintenance),
        ...(excluded ? [long(a.seconds.excluded)] : []),
        long(unknown(a)),
        a.p95_us ? t('ms', { n: number(Number((a.p95_us / 1000).toPrecision(3))) }) : '–',
      ]}
    />
  </Panel>
);

/** @param {{ outage: Report['outages'][number] }} props */
const Lasted = ({ outage: { ongoing, seconds, excluded } }) => (
  <span>
    {ongoing ? t('report_ongoing', { time: long(seconds) }) : long(seconds)}{' '}
    {excluded && (
      <Badge>{t(excluded.seconds < seconds ? 'report_excluded_part' : 'report_not_counted', { time: long(excluded.seconds) })}</Badge>
    )}
    {excluded && <bdi class="report-reason quiet small">{[...new Set(excluded.reasons)].join('; ')}</bdi>}
  </span>
);

/** @param {{ report: Report }} props */
const Outages = ({ report }) => (
  <Panel id="outages" title={t('outages')} description={omitted('report_more_outages', report.outage_count - report.outages.length)} flush>
    <Table
      items={report.outages}
      heads={['monitor', 'began', 'lasted', 'report_cause', 'owner']}
      id={(x) => x.monitor_id + x.from}
      row={(x) => [
        nameIn(report, x),
        inZone(x.from, x.time_zone, { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', timeZoneName: 'short' }),
        <Lasted key="lasted" outage={x} />,
        x.cause || '–',
        x.case && (
          <a class="case" href={`/alerts/${x.case}`}>
            {x.case}
          </a>
        ),
      ]}
    />
  </Panel>
);

/** Each correction has a row for each SLO and monitor that it affects. @param {{ report: Report }} props */
function Corrections({ report }) {
  const subjects = [
    ...report.objectives.map((a) => ({ a, name: t('report_slo', { name: nameIn(report, { ...a, name: a.title ?? a.name }) ?? '' }) })),
    ...report.monitors.map((a) => ({ a, name: nameIn(report, a) })),
  ];
  const rows = subjects.flatMap(({ a, name }, i) => a.seal?.corrections.map((c) => ({ a, name, c, id: `${i} ${c.exclusion}` })) ?? []);
  return rows.length === 0 ? null : (
    <Panel id="corrections" title={t('report_corrections')} flush>
      <Table
        items={rows}
        heads={['report_subject', 'report_sealed', 'report_corrected', 'report_corrected_at', 'why']}
        id={(row) => row.id}
        row={({ a, name, c }) => [
          name,
          percent(a.available),
          percent(c.available),
          inZone(c.at, a.time_zone, { dateStyle: 'long' }),
          (!c.internal && c.reason) || '–',
        ]}
      />
    </Panel>
  );
}

/** @param {Report} report */
function periodOf(report) {
  const [first] = report.monitors;
  const date = (/** @type {string | number} */ at) => inZone(at, first.time_zone, { dateStyle: 'long' });
  return [
    report.monitors.every((a) => a.time_zone === first.time_zone)
      ? t('report_period', { from: date(first.from), to: date(Date.parse(first.to) - 1), zone: first.time_zone })
      : t('report_zones'),
    report.open && t('report_open'),
    first.seal && !hasSeveral(report) && t('report_sealed_at', { at: date(first.seal.at) }),
  ]
    .filter(Boolean)
    .join(' ');
}

/** @param {{ report: Report }} props */
function Body({ report }) {
  const excluded = hasExcluded(report);
  return (
    <div class="stack">
      <Panel>
        <p class="report-summary">
          <bdi>{headline(report)}</bdi>
        </p>
        <p class="quiet">{periodOf(report)}</p>
      </Panel>
      {report.objectives.length > 0 && <Objectives report={report} />}
      {report.outage_count > 0 && <Outages report={report} />}
      <Monitors report={report} excluded={excluded} />
      <Corrections report={report} />
      <p class="quiet small">
        {t('report_rule')} {excluded && t('report_excluded')} {t('report_p95_rule')}
      </p>
    </div>
  );
}

/** Removed organizations come last. They keep their reports. */
async function readCustomers() {
  const [current, removed] = await Promise.all([get('/organizations'), get('/organizations?removed=true')]);
  return [...current.items, ...removed.items.filter((o) => !o.purging)].map((o, i) => ({ ...o, removed: i >= current.items.length }));
}

export function Monthly() {
  const { value, error } = useAnswer(readCustomers, []);
  if (value) return <MonthOf customers={value} />;
  return error ? <Problem error={error} /> : <Loading rows={6} />;
}

/** @param {{ customers: Awaited<ReturnType<typeof readCustomers>> }} props */
function MonthOf({ customers }) {
  const query = place.value.searchParams,
    chosen = query.get('org') ?? '',
    org = chosen || (customers.length === 1 ? customers[0].name : ''),
    own = customers.find((o) => o.name === org);
  // A report of several organizations opens with the month that has begun for all of them.
  const months = useMemo(
    () => (own ? [own] : customers.filter((o) => !o.removed)).map((o) => monthAt(o.removed_at ?? now.value, o.time_zone)).sort(),
    [own, Math.floor(now.value / 60000)],
  );
  const present = months.at(-1) ?? monthAt(now.value),
    month = /^\d{4}-(0[1-9]|1[0-2])$/.exec(query.get('month') ?? '')?.[0] ?? months[0] ?? present;
  const search = String(new URLSearchParams({ month, ...(chosen && { organization: chosen }) })),
    language = lang.value;
  const { value, error } = useAnswer(
    async () => ({ search, language, report: await send('GET', `/reports/monthly?${search}&lang=${language}`, undefined, TIMEOUT_MS) }),
    [search, language],
  );
  const report = value?.search === search ? value.report : null;
  const customer = own?.title ?? own?.original_name ?? (org !== 'default' && org),
    [previous, next] = [shift(month, -1), shift(month, 1)];
  return (
    <div class="report">
      {(customer || report?.logo) && (
        <p class="customer">
          {report?.logo && <img src={report.logo} alt="" />}
          <bdi>{customer}</bdi>
        </p>
      )}
      <PageHeader title={t('report_title', { month: monthName(month) })}>
        <Button icon={ChevronLeft} href={where({ month: previous })} label={monthName(previous)} />
        <Button
          icon={ChevronRight}
          href={month < present ? where({ month: next }) : undefined}
          disabled={month >= present}
          label={monthName(next)}
        />
        <Button
          icon={Download}
          disabled={!report}
          onClick={() => report && save(`quorate-${org || 'all'}-${month}.csv`, csv(report.monitors))}
        >
          CSV
        </Button>
        <Print
          language={own?.language ?? (own?.registered ? 'en' : undefined)}
          loaded={report ? value?.language : undefined}
          error={error}
        />
      </PageHeader>
      {customers.length > 1 && (
        <Field
          label={t('organization')}
          value={chosen}
          write={(name) => go(where({ org: name }), true)}
          options={[
            { value: '', text: t('all') },
            ...customers.map(({ name, original_name: original = name, title = original, removed }) => ({
              value: name,
              text: removed ? t('name_removed', { title }) : title,
            })),
          ]}
        />
      )}
      <Problem error={error} />
      {!report && !error && <Loading rows={6} />}
      {report && (report.monitors.length ? <Body report={report} /> : <Empty icon={ChartColumn} text={t('report_empty')} />)}
    </div>
  );
}
