// SPDX-License-Identifier: MIT
// The status of the regions, and the sentences about a region with trouble.
import { computed } from '@preact/signals';
import { LIVE_MS, useAnswer } from '../answer.js';
import { get } from '../api.js';
import { number, t } from '../i18n.js';
import { monitors, probes } from '../store.js';
import { regionNames } from './names.js';
import { responseText } from './result.jsx';
/** @import { Api } from '../types' */

/** @typedef {Api<'region_status'>} RegionStatus */

const EACH_MS = 3; // the coordinator reads every monitor, so many of them are requested less often

/** Changes when the status should be requested at once: with the probes, and as the failures in one region double or halve. */
const symptoms = computed(() => {
  const failing = monitors.value.reduce((n, m) => n + Number(Boolean(m.fails_only_in)), 0);
  return `${failing < 10 ? failing : 10 + Math.floor(Math.log2(failing))} ${probes.value.map((p) => p.standing)}`;
});

export const useRegionStatus = () =>
  useAnswer(
    async () => (document.hidden ? null : (await get('/overview/regions')).items),
    [symptoms.value],
    Math.max(LIVE_MS, monitors.value.length * EACH_MS),
  );

/** A region whose probes are new, drained or revoked has no trouble, but does not work either. @param {RegionStatus} r */
export const isIdle = (r) => r.trouble === 'none' && r.probes.voting === 0;
/** No check succeeds in the region, and too few show whether it or the targets are the cause. @param {RegionStatus} r */
export const isUnproven = (r) => r.trouble === 'none' && r.failing > 0 && r.failing + r.without_result >= r.monitors;

/** Failures that are too few to blame a region do not clear it either. @param {RegionStatus[] | null} list */
export function headline(list) {
  /** @param {RegionStatus[]} some */
  const namesOf = (some) => regionNames(some.map((r) => r.name));
  const all = list ?? [],
    troubled = all.filter((r) => r.trouble !== 'none'),
    suspect = all.filter((r) => r.failing_only_here.count > 0);
  if (troubled.length) return t('regions_headline_trouble', { names: namesOf(troubled) });
  if (suspect.length)
    return t('count_regional', { n: suspect.reduce((n, r) => n + r.failing_only_here.count, 0), names: namesOf(suspect) });
  return t(all.every(isIdle) || all.some(isUnproven) ? 'regions' : 'regions_headline_none');
}

/** @param {RegionStatus} r */
export const timesOf = ({ sample }) => ({ now: responseText(sample?.now_us ?? null), usual: responseText(sample?.usual_us ?? null) });

/** @param {RegionStatus} r @param {string} name */
export const troubleText = (r, name) =>
  t(`regions_line_${r.trouble}`, {
    name,
    n: number(r.trouble === 'partly_silent' ? r.without_result : r.failing_only_here.count),
    of: number(r.monitors),
    ...timesOf(r),
  });
