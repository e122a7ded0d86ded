// SPDX-License-Identifier: MIT
// The last 24 hours of a monitor, one bar for each, or the latest checks of a new one. A bar with a problem is taller too, so that it does not depend on colour alone.
import { present } from '../api.js';
import { clock, duration, t } from '../i18n.js';
/** @import { MonitorHead as Monitor } from '../types' */
/** @import { Figures } from './types' */

const BARS = 24;
const PITCH = 10;
const HEIGHT = 28;
const HOUR_MS = 3600000;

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

/** The room of the checks that are still to come stays empty. @param {{ checks: string }} props */
function Checks({ checks }) {
  const summary = t('list_checks_summary', { n: checks.replaceAll('u', '').length, of: checks.length });
  return (
    <svg viewBox={`0 0 ${BARS * PITCH - 3} ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label={summary}>
      <title>{summary}</title>
      {paths([...checks].map((letter) => STATES[letter]))}
    </svg>
  );
}

/** @param {{ m: Monitor, figures: Figures }} props */
export function HistoryBar({ m, figures: { hours = '', down_seconds: down = 0, checks } }) {
  if (checks) return <Checks checks={checks} />;
  // The ledger may not have an outage yet that has just begun.
  const states = [...(m.state === 'down' ? `${hours.slice(0, -1)}d` : hours)].map((letter) => STATES[letter] ?? 'blank');
  const summary =
    down || states.includes('down')
      ? t('list_down_for', { time: duration(down * 1000) })
      : t(/[^-p]/.test(hours) ? 'list_no_outage' : 'no_figure');
  /** The tooltip names the hour under the pointer. @param {PointerEvent & { currentTarget: SVGSVGElement }} event */
  const describe = ({ currentTarget: svg, clientX }) => {
    const { left, width } = svg.getBoundingClientRect(),
      i = Math.min(states.length - 1, Math.max(0, Math.floor(((clientX - left) / width) * states.length))),
      [from, to] = [i, i + 1].map((n) => clock(present() - (states.length - n) * HOUR_MS).slice(0, 5));
    /** @type {Element} */ (svg.firstElementChild).textContent = `${from}–${to}: ${t(states[i] === 'blank' ? 'no_figure' : states[i])}`;
  };
  return (
    <svg
      viewBox={`0 0 ${states.length * PITCH - 3} ${HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={summary}
      onPointerMove={describe}
    >
      <title />
      {paths(states)}
    </svg>
  );
}
