// SPDX-License-Identifier: MIT
// The status of the regions, and the sentences about a region with trouble.
import { computed } from '@preact/signals';
import { LIVE_MS, useAnswer } from '../answer.js';
import { get } from '../api.js';
import { number, t } from '../i18n.js';
import { monitors, probes } from '../store.js';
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
