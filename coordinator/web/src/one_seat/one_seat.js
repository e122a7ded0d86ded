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

/** The parts of reasons that coordinator/messages/one_seat.c rewords for messages. @type {[RegExp, string][]} */
const REWORDINGS = [
  [/; seen from \S+$|、検知したリージョンは [^）]+|1 リージョン中 1 [では] /, ''],
  [/^1 of 1 seats see/, 'the value is'],
  [/^no seat has a value/, 'there is no value'],
  [/1 of 1 seats have been above their/, 'above its'],
  [/its results are not votes/, 'its results cannot be used'],
  [/結果を投票に/, '結果を'],
];
/** @param {string} text */
export const withoutSeats = (text) => REWORDINGS.reduce((out, [part, plain]) => out.replace(part, plain), text);

/** Says NOUN for the seats of a reason. A target's text can follow, so only their first mention changes. @param {string} text */
export const withNoun = (text, noun = 'region') => text.replace(/(?<=(of|of the|than) \d+ |without the |^no )seat/, noun);

/** TEXT, the reason of A, without seats and votes if it has one seat. @param {{ kind: string, severity: string }} a @param {string} text @param {{ seats?: number, votes?: Votes, noun?: string }} [evidence] */
export function plainReason(a, text, { seats, votes, noun } = {}) {
  if ((seats ?? probedRegions.value) > 1) return withNoun(text, noun);
  if (a.kind === 'undetermined' && a.severity !== 'critical') return silenceWords(votes);
  return withoutSeats(text);
}
