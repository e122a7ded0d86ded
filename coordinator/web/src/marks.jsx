// SPDX-License-Identifier: MIT
// The one sign of the dashboard: a bar. The taller it is, the worse; a hollow one means that nobody can tell. So it is read without
// colours, too. It stands for a state, for the vote of a region, and for one check in a history.
import { clock, duration, lang, t, utc } from './i18n.js';
import { now, regions } from './store.js';
/** @import { Said, Seen } from './types' */

/** @param {number} x @param {number} y @param {number} w @param {number} h */
const box = (x, y, w, h) => `M${x} ${y}h${w}v${h}h${-w}z`;

/** The path of a bar in a field of W by H at X, Y. @param {string} state @param {number} x @param {number} y @param {number} w @param {number} h */
export function bar(state, x, y, w, h) {
  /** @param {number} part */
  const filled = (part) => box(x, y + h - Math.round(h * part), w, Math.round(h * part));
  switch (state) {
    case 'down':
      return filled(1);
    case 'degraded':
    case 'warning':
    case 'regional':
      return filled(0.6);
    case 'up':
      return filled(0.25);
    case 'maintenance':
      return [2, 6, 10].map((up) => box(x, y + h - up, w, 2)).join('');
    case 'paused':
      return box(x, y + h / 2 - 1, w, 2);
    case 'pending':
      return `${box(x, y + h - 5, w, 5)}M${x + 1} ${y + h - 4}v3h${w - 2}v-3z`;
    default:
      return `${box(x, y, w, h)}M${x + 1} ${y + 1}v${h - 2}h${w - 2}v${2 - h}z`;
  }
}

/** @type {Record<string, string>} */
const COLOUR = { warning: 'degraded', regional: 'degraded', absent: 'undetermined', split: 'undetermined', none: 'undetermined' };
/** The state whose colour STATE has. @param {string} state */
export const colour = (state) => COLOUR[state] ?? state;

/** @param {{ state: string, size?: number }} props */
export const Mark = ({ state, size = 14 }) => (
  <svg class={`mark s-${colour(state)}`} width={size * 0.72} height={size} viewBox="0 0 10 14" aria-hidden="true">
    <path d={bar(state, 0, 0, 10, 14)} fill-rule="evenodd" />
  </svg>
);

/** @param {{ state: string }} props */
export const State = ({ state }) => (
  <span class={`state t-${colour(state)}`}>
    <Mark state={state} />
    {t(state)}
  </span>
);

/** What another probe of the region saw in a disputed outage. @param {{ vote: Said | undefined }} props */
export function Opinion({ vote }) {
  const state = vote?.second_opinion?.state;
  if (!state || state === 'unasked' || state === 'pending') return null;
  return (
    <small>
      {t('opinion')} <State state={state === 'confirms' ? 'down' : state === 'overrules' ? 'up' : 'absent'} />
    </small>
  );
}

/** The target of a monitor, and the number N of its other hosts. @param {string} target @param {number} [n] */
export const withHosts = (target, n) => (n ? t('hosts_more', { target, n }) : target);

/** The name of a region for people. That of a removed probe is not known. @param {string | null} name */
export const title = (name) => regions.value.get(name ?? '') ?? name ?? t('region_of_removed');

/**
 * What was seen, in words. Japanese ones have no numbers: the status is added.
 * @param {Seen & { verdict?: string | null }} r
 */
export function sawWords({ detail, status, verdict, seen }) {
  const code = status ? t('status', { n: status }) : '';
  if (seen && verdict === 'up') return [code, seen.text ?? t('value_absent')].filter(Boolean).join(' · ');
  if (code && (verdict === 'up' || !detail)) return code;
  return lang.value === 'ja' && code ? `${detail} · ${code}` : detail;
}

/** What a vote says now: one that has grown old says nothing, whatever it was. @param {Said} v */
export const says = (v) => (v.fate === 'counted' || v.fate === 'same-seat' ? (v.verdict ?? 'absent') : 'absent');

/** @param {{ region: string | null }} a @param {{ region: string | null }} b */
export const byRegion = (a, b) => ((a.region ?? '') < (b.region ?? '') ? -1 : 1);

/** One bar for each region, always in the same order, so that the eye learns which is which. @param {{ votes: Said[] }} props */
export function Seats({ votes }) {
  if (votes.length < 2) return null;
  const seats = [...votes].sort(byRegion);
  const words = seats.map((v) => `${title(v.region)}: ${t(says(v))}`).join(', ');
  return (
    <svg class="seats" width={seats.length * 9 - 2} height="18" role="img" aria-label={words}>
      <title>{words}</title>
      {seats.map((v, i) => (
        <path key={v.probe} class={`s-${colour(says(v))}`} d={bar(says(v), i * 9, 1, 7, 16)} fill-rule="evenodd" />
      ))}
    </svg>
  );
}

/** @param {{ at: string }} props */
export const Age = ({ at }) => (
  <time dateTime={at} title={`${clock(at)} · ${utc(at)}`}>
    {duration(now.value - Date.parse(at))}
  </time>
);
/** @param {{ at: string }} props */
export const When = ({ at }) => (
  <time dateTime={at} title={utc(at)}>
    {clock(at)}
  </time>
);
