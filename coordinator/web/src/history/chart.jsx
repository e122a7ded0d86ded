// SPDX-License-Identifier: MIT
// Response times by region or by phase: the controls, the legend with the values under the pointer, and the same data as a table.
import { useMemo, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, present } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { duration, lang, moment, number, t } from '../i18n.js';
import { colour } from '../marks.jsx';
import { Plot } from './plot.jsx';
import { DAY_MS, DEFAULT_VIEW, instant, query } from './view.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { Graph, Line, View } from './types' */

const COLOURS = 8;
const ZOOM_MIN_MS = 5 * 60000;
export const RENEW_MS = 60000;
/** @type {Record<string, string>} */
const PHASES = { resolve: 'phase_dns', connect: 'phase_connect', tls: 'phase_tls', first_byte: 'phase_wait', transfer: 'phase_transfer' };

/** Values are exact to 1/16, so more digits would mislead. @param {number | null | undefined} ms */
const inMs = (ms) => (ms == null ? '–' : t('ms', { n: number(Number(ms.toPrecision(ms < 100 ? 2 : 3))) }));
/** @param {Line} line @param {number} step */
function valueText(line, step) {
  const ms = line.values[step],
    n = line.failed?.[step];
  return n ? [ms === null ? '' : inMs(ms), t('chart_failed', { n })].filter(Boolean).join(', ') : inMs(ms);
}
/** @param {Line} line @param {number} step */
const hasResults = (line, step) => line.values[step] !== null || Boolean(line.failed?.[step]);
/** A date and a time without seconds. @param {string | number} at */
export const minute = (at) => moment(at, 0).slice(0, -3);

/** @param {Graph} graph @param {View} view @param {boolean} byPhase @returns {Line[]} */
function linesOf(graph, view, byPhase) {
  const all = byPhase
    ? graph.phases.filter((p) => p.phase in PHASES).map((p) => ({ ...p, key: p.phase, label: t(PHASES[p.phase]) }))
    : graph.regions.map((r) => ({ ...r, key: r.region ?? '', label: r.title ?? r.region ?? '?' }));
  return all
    .map((x, i) => ({
      key: x.key,
      label: x.label,
      colour: (byPhase ? Object.keys(PHASES).indexOf(x.key) : i) % COLOURS,
      values: (view.percentile === '95' ? x.p95_us : x.p50_us).map((us) => (us === null ? null : us / 1000)),
      failed: 'failed' in x ? x.failed : undefined,
    }))
    .filter((line) => byPhase || !view.region || line.key === view.region);
}

/** @param {{ label: string, options: Record<string, string>, value: string | null, choose: (value: string) => void }} props */
export const Segments = ({ label, options, value, choose }) => (
  <fieldset class="switch" aria-label={label}>
    {Object.entries(options)
      .sort(([a], [b]) => Number(b === '') - Number(a === ''))
      .map(([key, text]) => (
        <button key={key} type="button" aria-pressed={key === value} onClick={() => choose(key)}>
          {text}
        </button>
      ))}
  </fieldset>
);

/** The content is made when it is first shown. OPENED: it begins open. @param {{ title: string, opened?: boolean, children: ComponentChildren }} props */
export function Fold({ title, opened = false, children }) {
  const [open, show] = useState(opened);
  return (
    <details class="chart-fold" open={open} onToggle={(event) => show(event.currentTarget.open)}>
      <summary>{title}</summary>
      {open && children}
    </details>
  );
}

/** @param {Graph} graph @param {number} step */
const beginOf = (graph, step) => Date.parse(graph.first_step) + step * graph.step_s * 1000;
/** The states that the monitor had during STEP, other than up. @param {Graph} graph @param {number} step */
function statesAt(graph, step) {
  const during = graph.states.filter((s) => Date.parse(s.from) < beginOf(graph, step + 1) && Date.parse(s.to) > beginOf(graph, step));
  return [...new Set(during.map((s) => t(s.state)))].join(', ');
}

/** @param {{ graph: Graph, lines: Line[] }} props */
function Values({ graph, lines }) {
  const steps = [...(lines[0]?.values.keys() ?? [])].filter((i) => lines.some((l) => hasResults(l, i)) || statesAt(graph, i));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <section class="chart-table" tabIndex={0} aria-label={t('chart_table')}>
      <table>
        <thead>
          <tr>
            {[t('chart_time'), ...lines.map((line) => line.label), t('state')].map((text) => (
              <th key={text}>
                <bdi>{text}</bdi>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {steps.reverse().map((i) => (
            <tr key={i}>
              <th scope="row">{minute(beginOf(graph, i))}</th>
              {lines.map((line) => (
                <td key={line.key}>{valueText(line, i)}</td>
              ))}
              <td>{statesAt(graph, i)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

/** Without a pointer, it has the latest values. @param {{ graph: Graph, lines: Line[], pointed: number | null }} props */
function Legend({ graph, lines, pointed }) {
  const step = pointed ?? Math.max(-1, ...lines.map((line) => line.values.findLastIndex((_, i) => hasResults(line, i))));
  return (
    <>
      {step >= 0 && (
        <ul class="chart-legend chart-values">
          <li>
            <b>{minute(beginOf(graph, step))}</b> {statesAt(graph, step)}
          </li>
          {lines.map((line) => (
            <li key={line.key}>
              <i class={`series-${line.colour}`} />
              <bdi>{line.label}</bdi> <b>{valueText(line, step)}</b>
            </li>
          ))}
        </ul>
      )}
      <ul class="chart-legend chart-keys">
        {[...new Set(graph.states.map((s) => s.state))].map((state) => (
          <li key={state}>
            <i class={`band t-${colour(state)}`} />
            {t(state)}
          </li>
        ))}
        {lines.some((line) => line.failed) && (
          <li>
            <span class="t-down">×</span> {t('chart_failures')}
          </li>
        )}
        {graph.warning_us && (
          <li>
            <i class="limit t-degraded" />
            {t('chart_warning', { n: number(graph.warning_us / 1000) })}
          </li>
        )}
        {graph.critical_us && (
          <li>
            <i class="limit t-down" />
            {t('chart_critical', { n: number(graph.critical_us / 1000) })}
          </li>
        )}
        <li>{t('chart_steps', { step: duration(graph.step_s * 1000), zone: Intl.DateTimeFormat().resolvedOptions().timeZone })}</li>
      </ul>
    </>
  );
}

/** @param {{ graph: Graph, view: View, change: (changes: Partial<View>) => void }} props */
export function Chart({ graph, view, change }) {
  const hasPhases = graph.phases.some((p) => p.phase in PHASES),
    byPhase = hasPhases && Boolean(view.phase);
  const lines = useMemo(() => linesOf(graph, view, byPhase), [graph, byPhase, view.region, view.percentile, lang.value]);
  const [pointed, point] = useState(/** @type {number | null} */ (null));
  const [from, to] = [Date.parse(graph.from), Date.parse(graph.to)];
  /** @param {number} begin @param {number} end */
  const zoom = (begin, end) => {
    const length = Math.min(Math.max(end - begin, ZOOM_MIN_MS), 365 * DAY_MS),
      last = Math.min((begin + end + length) / 2, present());
    change({ from: instant(last - length), to: instant(last) });
  };
  const quarter = (to - from) / 4,
    outages = graph.states.filter((s) => s.state === 'down').length;
  return (
    <div class="chart">
      <div class="chart-controls">
        {hasPhases && (
          <Segments
            label={t('chart_series')}
            options={{ '': t('chart_by_region'), all: t('chart_by_phase') }}
            value={byPhase ? 'all' : ''}
            choose={(phase) => change({ phase })}
          />
        )}
        <Segments
          label={t('chart_percentile')}
          options={{ '': t('chart_median'), 95: t('chart_p95') }}
          value={view.percentile === '95' ? '95' : ''}
          choose={(percentile) => change({ percentile })}
        />
        {(graph.regions.length > 1 || view.region) && (
          <select aria-label={t('region')} value={view.region} onChange={(event) => change({ region: event.currentTarget.value })}>
            <option value="">{t('chart_all_regions')}</option>
            {view.region && !graph.regions.some((r) => r.region === view.region) && <option>{view.region}</option>}
            {graph.regions.map(
              (r) =>
                r.region && (
                  <option key={r.region} value={r.region}>
                    {r.title ?? r.region}
                  </option>
                ),
            )}
          </select>
        )}
        <span class="switch">
          <button type="button" onClick={() => zoom(from + quarter, to - quarter)}>
            {t('chart_zoom_in')}
          </button>
          <button type="button" onClick={() => zoom(from - 2 * quarter, to + 2 * quarter)}>
            {t('chart_zoom_out')}
          </button>
        </span>
        {(view.from || view.to) && (
          <button type="button" onClick={() => change({ from: '', to: '' })}>
            {t('chart_zoom_reset')}
          </button>
        )}
      </div>
      <Plot
        graph={graph}
        lines={lines}
        stacked={byPhase}
        label={t('chart_label', { from: minute(from), to: minute(to), n: outages })}
        point={point}
        zoom={zoom}
      />
      {lines.every((line) => line.values.every((ms) => ms === null)) && <p class="quiet">{t('chart_empty')}</p>}
      <Legend graph={graph} lines={lines} pointed={lines.length ? pointed : null} />
      {byPhase && <p class="small">{t('chart_phase_note')}</p>}
      {lines.length > 0 && (
        <Fold title={t('chart_table')}>
          <Values graph={graph} lines={lines} />
        </Fold>
      )}
    </div>
  );
}

/** When GRAPH has its first result or state; Infinity: it is empty. @param {Graph} graph */
function firstOf(graph) {
  const steps = graph.regions.map((r) => r.p50_us.findIndex((us, i) => us !== null || r.failed?.[i])).filter((step) => step >= 0);
  return Math.min(...steps.map((step) => beginOf(graph, step)), ...graph.states.map((s) => Date.parse(s.from)));
}

/**
 * The graph of a monitor in the period of VIEW; without one, in that which PERIOD returns. FITTED: that period begins at its first result.
 * @param {string} id @param {View} view @param {() => number[]} period @param {unknown[]} inputs of PERIOD @param {boolean} [fitted]
 */
export function useGraph(id, view, period, inputs, fitted) {
  /** @returns {Promise<Graph>} */
  const load = async () => {
    const [from, to] = view.from || view.to ? [view.from, view.to] : period().map(instant);
    const since = (/** @type {string} */ start) => get(`/monitors/${id}/graph?${query({ from: start, to, region: view.region })}`);
    const whole = await since(from),
      first = firstOf(whole);
    if (!fitted || view.from || view.to || first <= beginOf(whole, 1) || first >= Date.parse(to)) return whole;
    // A shorter period has shorter steps. The API accepts none below a minute.
    const finer = await since(instant(Math.min(first, Date.parse(to) - 60000)));
    return { ...finer, from: instant(Math.min(firstOf(finer), Date.parse(to) - finer.step_s * 1000)) };
  };
  return useAnswer(load, [id, view.from, view.to, view.region, fitted, ...inputs], view.to ? undefined : RENEW_MS);
}

/** A chart with a view of its own, for other pages. FROM and TO are in milliseconds. @param {{ monitor: { id: string }, from: number, to: number }} props */
export function MonitorChart({ monitor, from, to }) {
  const [view, set] = useState(DEFAULT_VIEW);
  const minutes = [Math.floor(from / 60000), Math.ceil(to / 60000)]; // a period that follows the clock is not requested every second
  const { value, error } = useGraph(monitor.id, view, () => minutes.map((n) => n * 60000), minutes, true);
  return (
    <>
      <Problem error={error} />
      {value && <Chart graph={value} view={view} change={(changes) => set({ ...view, ...changes })} />}
    </>
  );
}
