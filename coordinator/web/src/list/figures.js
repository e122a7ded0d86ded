// SPDX-License-Identifier: MIT
// Requests the figures of the list: those of the visible rows, and those of all monitors only to sort by them.
import { useEffect, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, send } from '../api.js';
import { monitors } from '../store.js';
import { hasRegions } from './layout.js';
/** @import { MonitorHead as Monitor } from '../types' */
/** @import { Column } from './columns.jsx' */
/** @import { Figures } from './types' */

const IDS_MAX = 100; // of one request
const EVERY_MS = 15000;
const SETTLE_MS = 80;
const ALL_TIMEOUT_MS = 120000;
// The order of a long list is refreshed less often: this much time for each monitor.
const EACH_MS = { results: 6, regions: 12, ledger: 30 };
/** A monitor with data for fewer hours shows its latest checks. */
const HOURS_MIN = 4;

/** @param {Figures[]} items */
const byId = (items) => new Map(items.map((f) => [f.id, f]));

/** @template T @param {T[]} list @param {number} n */
export const chunks = (list, n) => Array.from({ length: Math.ceil(list.length / n) }, (_, i) => list.slice(i * n, (i + 1) * n));

/** @param {{ id: string }[]} list */
const idsOf = (list) => list.map((x) => x.id).join();

/** Adds their latest checks to the FIGURES of new monitors. If that fails, their hours are shown. @param {Figures[]} figures */
async function withChecks(figures) {
  const young = figures.filter((f) => (f.hours ?? '').replaceAll('-', '').length < HOURS_MIN),
    found = young.length ? await get(`/overview/checks?ids=${idsOf(young)}`).catch(() => null) : null;
  return figures.map((f) => ({ ...f, ...found?.items.find((x) => x.id === f.id) }));
}

/** The figures of ROWS. No request is made while the user scrolls or types. @param {Monitor[]} rows */
export function useFigures(rows) {
  const key = rows.map((m) => m.id + m.label + m.failing_regions).join() + hasRegions.value,
    [settled, settle] = useState(key);
  useEffect(() => {
    const timer = setTimeout(settle, SETTLE_MS, key);
    return () => clearTimeout(timer);
  }, [key]);
  const ask = async () => {
    if (document.hidden) return null;
    const parts = chunks(rows, IDS_MAX).map(async (part) =>
      withChecks((await get(`/overview/figures?ledger=true&regions=${hasRegions.value}&ids=${idsOf(part)}`)).items),
    );
    return byId((await Promise.all(parts)).flat());
  };
  return useAnswer(ask, [settled], EVERY_MS);
}

/** The figures of all monitors, if a column NEEDS them. @param {Column['needs']} needs */
export function useAllFigures(needs) {
  const ask = async () => {
    if (!needs || document.hidden) return null;
    const wanted = `ledger=${needs === 'ledger'}&regions=${needs === 'regions'}`,
      { items } = await send('GET', `/overview/figures?${wanted}`, undefined, ALL_TIMEOUT_MS);
    return { needs, figures: byId(items) };
  };
  const { value, error } = useAnswer(ask, [needs], needs && Math.max(EVERY_MS, monitors.value.length * EACH_MS[needs]));
  return { value: needs && value?.needs === needs ? value.figures : undefined, error };
}
