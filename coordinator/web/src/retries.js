// SPDX-License-Identifier: MIT
// Lets a form be sent again after a lost response without making its change twice. The second attempt repeats the requests of the first,
// with the same Idempotency-Key, and the coordinator repeats its responses.

/** What the attempts of one form have chosen, and whether the last one has lost a response. @typedef {{ chosen: Map<string, unknown>, isLost?: boolean }} Attempts */

/** Those of the form that is being sent. @type {Attempts | undefined} */
let current;

/** Runs SUBMIT as the next of ATTEMPTS. @param {Attempts} attempts @param {() => Promise<unknown> | undefined} submit */
export async function asAttempt(attempts, submit) {
  if (!attempts.isLost) attempts.chosen.clear();
  attempts.isLost = false;
  current = attempts;
  try {
    await submit();
  } finally {
    if (current === attempts) current = undefined;
  }
}

/** The result of CHOOSE, or the one that the attempt with a lost response had for NAME. @template T @param {string} name @param {() => T | Promise<T>} choose */
export async function asBefore(name, choose) {
  const chosen = current?.chosen;
  if (chosen?.has(name)) return /** @type {T} */ (chosen.get(name));
  const value = await choose();
  chosen?.set(name, value);
  return value;
}

/** The headers of a request that may change something. @param {string} request its method, path and body @returns {Promise<Record<string, string>>} */
export const retryHeaders = async (request) =>
  current ? { 'Idempotency-Key': await asBefore(request, () => crypto.getRandomValues(new Uint32Array(4)).join('-')) } : {};

export function noteLostResponse() {
  if (current) current.isLost = true;
}

/** The attempt has to begin anew, because what it has read is outdated. */
export const forgetChoices = () => current?.chosen.clear();
