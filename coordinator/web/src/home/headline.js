// SPDX-License-Identifier: MIT
// The first thing to read: what is down, by its name. It is also the title of the tab.
import { number, t } from '../i18n.js';
import { alerted, monitors, ready, seatsOf } from '../store.js';
import { distinctName } from '../organizations.js';
import { regionNames } from '../regions/names.js';
/** @import { MonitorHead as Monitor } from '../types' */

/** The worst comes first. */
export const STATES = ['down', 'undetermined', 'degraded', 'pending', 'maintenance', 'paused', 'up'];

/** TEXT, marked if M notifies nobody. @param {Monitor} m @param {string} text */
export const marked = (m, text) => (m.silent ? t('is_silent', { a: text }) : text);

/** @param {Monitor} m */
const short = (m) =>
  marked(
    m,
    distinctName(m, (name) => (name.length > 34 ? `${name.slice(0, 32)}…` : name)),
  );

/** @param {Monitor[]} down */
function downWords(down) {
  const [a, b] = down.slice(0, 2).map(short);
  if (down.length === 1) return t('is_down', { a });
  return down.length === 2 ? t('two_down', { a, b }) : t('many_down', { a, b, n: number(down.length - 2) });
}

/** Counts the monitors that fail without being down, whose state may still be up; empty: there are none. @param {Monitor[]} list */
function failingWords(list) {
  const n = { count_confirming: 0, count_regional: 0, count_partly_down: 0, count_degraded: 0 },
    regions = new Set(/** @type {string[]} */ ([]));
  for (const m of list) {
    if (m.confirming) n.count_confirming++;
    else if (m.failing_regions && m.state !== 'maintenance') {
      n.count_regional++;
      for (const region of m.failing_regions) regions.add(region);
    } else if (m.label === 'partly_down') n.count_partly_down++;
    else if (m.state === 'degraded') n.count_degraded++;
  }
  if (!n.count_confirming && !n.count_regional && !n.count_partly_down) return '';
  return Object.entries(n)
    .filter(([, count]) => count)
    .map(([key, count]) => t(key, { n: count, names: regionNames([...regions]) }))
    .join(t('count_separator'));
}

/** An outage that began before a maintenance lasts until its alert closes. @param {Monitor} m */
export const isDown = (m) =>
  m.state === 'down' || (m.state === 'maintenance' && Boolean(alerted.value.get(m.id)?.some((a) => a.kind === 'down')));
/** After a restart, only votes show which side a flapping monitor is on. @param {Monitor} m */
const isUnknown = (m) => m.state === 'undetermined' || (m.state === 'pending' && m.label === 'flapping');

/** A sentence about the monitors of LIST. @param {Monitor[]} list */
export function headline(list) {
  if (!ready.value) return t('loading');
  if (!monitors.value.length) return t('nothing');
  if (!list.length) return t('no_match');
  const n = countStates(list);
  /** @param {(m: Monitor) => boolean} test */
  const those = (test) => list.filter(test).sort((a, b) => +!b.silent - +!a.silent || ((a.since ?? '') < (b.since ?? '') ? 1 : -1));
  const down = those(isDown);
  if (down.length) return downWords(down);
  const [m, ...others] = those(isUnknown);
  if (m) return t('nobody_knows', { a: short(m) + (others.length ? ` +${others.length}` : ''), seats: seatsOf(m.id) });
  const failing = failingWords(list);
  if (failing) return failing;
  if (n.degraded) return t('is_degraded', { n: n.degraded });
  if (n.up !== list.length || (alerted.value.size > 0 && list.some((m) => alerted.value.has(m.id)))) return t('no_down');
  return list.length < monitors.value.length ? t('shown_up', { n: list.length }) : t('all_up');
}

/** How many monitors of LIST are in each state that one of them has. @param {Monitor[]} list */
export function countStates(list) {
  /** @type {Record<string, number>} */
  const n = {};
  for (const m of list) n[m.state] = (n[m.state] ?? 0) + 1;
  return n;
}
