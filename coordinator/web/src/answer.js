// SPDX-License-Identifier: MIT
import { useEffect, useRef, useState } from 'preact/hooks';
/** @import { Refused } from './api.js' */

/** The mark Live in the header promises 5 s, which includes the request. */
export const LIVE_MS = 4000;

/**
 * What ASK has found out. It is asked again when one of INPUTS changes, and every EVERY_MS if that is given and the page can be seen.
 * An error does not take away what was found before, unless it says that the object is gone.
 * `replace` takes the result of a change; answers that are on their way then may be older, and are dropped.
 * @template T
 * @param {() => Promise<T>} ask
 * @param {unknown[]} inputs
 * @param {number} [everyMs]
 */
export function useAnswer(ask, inputs, everyMs) {
  const [value, set] = useState(/** @type {T | null} */ (null));
  const [refused, fail] = useState(/** @type {Refused | null} */ (null));
  const changes = useRef(0);
  useEffect(() => {
    let here = true,
      isAsking = false;
    const look = () => {
      const known = changes.current;
      const keep = (/** @type {T | null} */ found, /** @type {Refused | null} */ problem) => {
        if (!here || known !== changes.current) return; // the page shows something else, or something newer, by now
        if (found || problem?.isMissing) set(found);
        fail(problem);
      };
      isAsking = true;
      ask()
        .then(
          (found) => keep(found, null),
          (problem) => keep(null, problem),
        )
        .finally(() => {
          isAsking = false;
        });
    };
    look();
    const timer = everyMs && setInterval(() => isAsking || document.hidden || look(), everyMs);
    return () => {
      here = false;
      clearInterval(timer);
    };
  }, inputs);
  const replace = (/** @type {T} */ changed) => {
    changes.current++;
    set(changed);
  };
  return { value, replace, refused, error: refused?.message ?? '' };
}

/**
 * An answer that follows the coordinator while the page can be seen. ASK returns plain JSON values. An equal answer keeps its identity, so that
 * nothing that depends on it is requested or drawn again.
 * @template T
 * @param {() => Promise<T>} ask
 * @param {unknown[]} inputs
 * @param {boolean} [isPaused] It is requested only when INPUTS change.
 */
export function useLive(ask, inputs, isPaused) {
  const last = useRef(/** @type {T | null} */ (null));
  const askAgain = () =>
    ask().then((found) => (last.current && JSON.stringify(found) === JSON.stringify(last.current) ? last.current : found));
  const answer = useAnswer(askAgain, [...inputs, isPaused], isPaused ? undefined : LIVE_MS);
  last.current = answer.value;
  return answer;
}
