// SPDX-License-Identifier: MIT
// With one seat there is no vote, so the pages speak of checks. The page of a monitor or an alert follows its seats, and the others follow
// the number of regions with a probe.
import { computed, effect, signal } from '@preact/signals';
import { useLayoutEffect } from 'preact/hooks';
import { hasOneSeat, lang, t } from '../i18n.js';
import { probes } from '../store.js';

export const probedRegionNames = computed(() =>
  [...new Set(probes.value.filter((p) => p.standing !== 'revoked').map((p) => p.region))].sort(),
);
export const probedRegions = computed(() => probedRegionNames.value.length);
const pageSeats = signal(/** @type {number | undefined} */ (undefined));

effect(() => {
  hasOneSeat.value = (pageSeats.value ?? probedRegions.value) <= 1;
});

/** Words the page for so many SEATS, once they are known. @param {number | undefined} seats */
export function useSeats(seats) {
  useLayoutEffect(() => {
    pageSeats.value = seats;
    return () => {
      pageSeats.value = undefined;
    };
  }, [seats]);
}

/** @typedef {{ fate: string, verdict: string | null, detail?: string | null, ja?: string }[]} Votes */

/** Why the only seat has no result. @param {Votes} [votes] */
export function silenceWords(votes) {
  const refusal = votes?.find((v) => v.fate === 'excluded' && v.verdict === 'none');
  return (lang.value === 'ja' && refusal?.ja) || refusal?.detail || t(votes?.length === 0 ? 'no_probe_may_check' : 'silent_probe');
}

/** TEXT, the reason of A, unless its only seat has no result. @param {{ kind: string, severity: string }} a @param {string} text @param {{ seats?: number, votes?: Votes }} [evidence] */
export const plainReason = (a, text, { seats, votes } = {}) =>
  (seats ?? probedRegions.value) <= 1 && a.kind === 'undetermined' && a.severity !== 'critical' ? silenceWords(votes) : text;
