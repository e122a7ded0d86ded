// SPDX-License-Identifier: MIT
import { useEffect, useRef, useState } from 'preact/hooks';
/** @import { Refused } from './api.js' */

/**
 * What ASK has found out. It is asked again when one of INPUTS changes, and every EVERY_MS if that is given. An error does not take away
 * what was found before. `replace` takes the result of a change; answers that are on their way then may be older, and are dropped.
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
    let here = true;
    const look = () => {
      const known = changes.current;
      const keep = (/** @type {T | null} */ found, /** @type {Refused | null} */ problem) => {
        if (!here || known !== changes.current) return; // the page shows something else, or something newer, by now
        if (found) set(found);
        fail(problem);
      };
      ask().then(
        (found) => keep(found, null),
        (problem) => keep(null, problem),
      );
    };
    look();
    const timer = everyMs && setInterval(look, everyMs);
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
