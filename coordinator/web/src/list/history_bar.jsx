// SPDX-License-Identifier: MIT
// The last 24 hours of a monitor, one bar for each, or the latest checks of a new one. A bar with a problem is taller too, so that it does not depend on colour alone.
import { present } from '../api.js';
import { clock, duration, t } from '../i18n.js';
import { go } from '../place.js';
/** @import { MonitorHead as Monitor } from '../types' */
/** @import { Figures } from './types' */

const BARS = 24;
const PITCH = 10;
const HEIGHT = 28;
const HOUR_MS = 3600000;
const MARGIN_MS = 60000;

/** @typedef {MouseEvent & { currentTarget: SVGSVGElement }} Pointing */

/** @type {Record<string, string>} */
const STATES = { d: 'down', g: 'degraded', '?': 'undetermined', m: 'maintenance', u: 'up', p: 'paused' };

/** @param {number} index @param {string} state */
function outline(index, state) {
  const inset = state === 'down' ? 0 : state === 'degraded' ? 2 : 4,
    side = HEIGHT - 2 * inset - 4;
  return `M${index * PITCH} ${inset + 2}q0-2 2-2h3q2 0 2 2v${side}q0 2-2 2h-3q-2 0-2-2z`;
}

/** One path for each colour keeps the elements few. @param {string[]} states */
function paths(states) {
  /** @type {Record<string, string>} */
  const out = {};
  for (let i = 0; i < states.length; i++) out[states[i]] = (out[states[i]] ?? '') + outline(i, states[i]);
  return Object.entries(out).map(([state, d]) => <path key={state} class={`s-${state}`} d={d} />);
}

/** Which of the N places of a bar is under the pointer. @param {Pointing} event @param {number} n */
function placeOf({ currentTarget: svg, clientX }, n) {
  const { left, width } = svg.getBoundingClientRect();
  return Math.min(n - 1, Math.max(0, Math.floor(((clientX - left) / width) * n)));
}

/** Opens the results of a bar with a problem, and those just before and after. @param {Monitor} m @param {string} state @param {number} from @param {number} ms */
function openBar(m, state, from, ms) {
  if (state !== 'down' && state !== 'degraded') return;
  const [begin, end] = [from - MARGIN_MS, from + ms + MARGIN_MS].map((at) => new Date(Math.min(at, present())).toISOString());
  go(`/monitors/${m.id}?from=${begin}&to=${end}#results`);
}

/** The room of the checks that are still to come stays empty. @param {{ m: Monitor, figures: Figures }} props */
function Checks({ m, figures: { checks = '', starts = [], step_s = 0 } }) {
  const summary = t('list_checks_summary', { n: checks.replaceAll('u', '').length, of: checks.length }),
    states = [...checks].map((letter) => STATES[letter]);
  /** @param {Pointing} event */
  const open = (event) => {
    const i = placeOf(event, BARS);
    openBar(m, states[i], Date.parse(starts[i]), step_s * 1000);
  };
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the monitor's link leads the keyboard to the same periods
    <svg viewBox={`0 0 ${BARS * PITCH - 3} ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label={summary} onClick={open}>
      <title>{summary}</title>
      {paths(states)}
    </svg>
  );
}

/** @param {{ m: Monitor, figures: Figures }} props */
export function HistoryBar({ m, figures }) {
  const { hours = '', down_seconds: down = 0 } = figures;
  if (figures.checks) return <Checks m={m} figures={figures} />;
  // The ledger may not have an outage yet that has just begun.
  const states = [...(m.state === 'down' ? `${hours.slice(0, -1)}d` : hours)].map((letter) => STATES[letter] ?? 'blank');
  const summary =
    down || states.includes('down')
      ? t('list_down_for', { time: duration(down * 1000) })
      : t(/[^-p]/.test(hours) ? 'list_no_outage' : 'no_figure');
  const startOf = (/** @type {number} */ i) => present() - (states.length - i) * HOUR_MS;
  /** @param {Pointing} event */
  const open = (event) => {
    const i = placeOf(event, states.length);
    openBar(m, states[i], startOf(i), HOUR_MS);
  };
  /** The tooltip names the hour under the pointer. @param {Pointing} event */
  const describe = (event) => {
    const svg = event.currentTarget,
      i = placeOf(event, states.length),
      [from, to] = [i, i + 1].map((n) => clock(startOf(n)).slice(0, 5));
    /** @type {Element} */ (svg.firstElementChild).textContent = `${from}–${to}: ${t(states[i] === 'blank' ? 'no_figure' : states[i])}`;
  };
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the monitor's link leads the keyboard to the same periods
    <svg
      viewBox={`0 0 ${states.length * PITCH - 3} ${HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={summary}
      onPointerMove={describe}
      onClick={open}
    >
      <title />
      {paths(states)}
    </svg>
  );
}
