// SPDX-License-Identifier: MIT
// Which votes say where an alert applies.
/** @import { Alert, Vote } from '../types' */

/** The kinds of alerts that failed checks open, and not a threshold. */
const FAILURES = ['down', 'regional', 'flapping'];

/**
 * The AFFECTED among ALL votes. An open alert follows PRESENT, the monitor's votes now, since regions may have joined it or recovered.
 * @param {Alert} a @param {Vote[] | undefined} present @param {(v: Vote) => boolean} isFailing
 */
export function placesOf(a, present, isFailing) {
  /** @param {Vote} v */
  const crosses = (v) => Boolean(v.crossed?.[a.kind]);
  const now = a.closed_at ? [] : (present ?? []).filter(FAILURES.includes(a.kind) ? isFailing : crosses);
  if (present && now.length) return { affected: now, all: present };
  const all = (a.closed_at ? (a.opening ?? a) : a).votes ?? [];
  return { affected: all.filter(all.some(crosses) ? crosses : isFailing), all };
}
