// SPDX-License-Identifier: MIT
import { useAnswer } from '../answer.js';
import { may } from '../api.js';
import { monitors } from '../store.js';

/** The first steps are only for editors, and wait for responses anyway, so they are not part of the first download. */
export function Steps() {
  const { value: part } = useAnswer(async () => (may('editor') ? import('./step_list.jsx') : null), [may('editor')]);
  return (
    part && (
      <>
        {monitors.value.length === 0 && <part.FirstMonitor />}
        <part.StepList />
      </>
    )
  );
}
