// SPDX-License-Identifier: MIT
// The results of a monitor, sorted by region and by turn of its interval.
/** @import { Result } from '../types' */

export const TURNS = 60;
/** @type {Record<string, number>} */
const WORSE = { down: 3, warning: 2, up: 1, none: 0 };

/** @param {Result} r */
const startOf = (r) => Date.parse(r.started_at);

/**
 * The interval that a monitor had in an earlier REVISION, which no response has: the median gap between its results.
 * @param {Result[]} results of one region, newest first @param {number} revision
 */
function formerInterval(results, revision) {
  const starts = results.filter((r) => r.monitor_revision === revision).map(startOf),
    gaps = starts.slice(1).map((at, i) => starts[i] - at);
  return gaps.sort((a, b) => a - b)[gaps.length >> 1] ?? Infinity;
}

/** @typedef {{ interval: number, timeout: number, now: number, revision?: number }} Timing in milliseconds; REVISION is the monitor's present one */

/** @param {Result[]} results of one region, newest first @param {Timing} timing */
function turnsOf(results, { interval, timeout, now, revision }) {
  const newest = startOf(results[0]),
    silent = Math.max(0, Math.floor((now - newest - timeout) / interval - 0.2));
  /** @type {(Result | undefined)[]} */
  const turns = [];
  let next = -1; // the turn of the next newer result
  for (const r of results) {
    if (next >= TURNS) break;
    const turn = Math.round((newest - startOf(r)) / interval) + silent,
      old = turns[turn];
    if (turn < TURNS && (!old || WORSE[r.verdict] > WORSE[old.verdict])) turns[turn] = r;
    // A result from the time of a longer interval stands for the turns until the next one was due.
    if (r.monitor_revision !== revision && turn - next > 1) {
      const lasts = Math.round(formerInterval(results, r.monitor_revision) / interval);
      for (let i = Math.max(next + 1, turn - lasts + 1); i < Math.min(turn, TURNS); i++) turns[i] = r;
    }
    next = turn;
  }
  return turns;
}

/**
 * One row for each region. Turn 0 is the present one; where a turn has several results, the worst stands for it. A region whose last
 * result is older than one turn and the timeout has begun to be silent: its row begins with empty turns. The results of a removed probe
 * have no region, and get no row.
 * @param {Result[]} results newest first @param {Timing} timing
 */
export const turnsByRegion = (results, timing) =>
  [...new Set(results.flatMap((r) => r.region ?? []))]
    .map((region) => ({
      region,
      turns: turnsOf(
        results.filter((r) => r.region === region),
        timing,
      ),
    }))
    .sort((a, b) => (a.region < b.region ? -1 : 1));
