// SPDX-License-Identifier: MIT
// The present outage of a flapping monitor. Its alert has the evidence of the change that opened it, which may have been a recovery.
import { useLive } from '../answer.js';
import { get } from '../api.js';
import { lang } from '../i18n.js';
/** @import { Alert } from '../types' */

/** Each region has a result among so many, so one that still works does not hide the failure. */
const RESULTS = 20;

/** When the outage began that the flapping alert A stands for now, if there is one. @param {Alert} a */
export const relapseStart = (a) => (a.closed_at ? undefined : a.down_since);

/** The newest failed result of that outage, once it is loaded. @param {Alert} a */
export function useRelapse(a) {
  const start = relapseStart(a);
  const { value } = useLive(
    async () => (start ? get(`/monitors/${a.monitor?.id}/results?limit=${RESULTS}&lang=${lang.value}`) : null),
    [start, lang.value],
    !start,
  );
  return start ? value?.items.find((r) => r.verdict === 'down') : undefined;
}
