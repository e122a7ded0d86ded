// SPDX-License-Identifier: MIT
// The distinct reasons of the members of one cause.

/** Sites that fail alike still differ in their URLs, times and shares. @param {string} reason */
const essenceOf = (reason) => reason.replace(/\w+:\/\/[!-~]+|[\d.]+\s?(%|ms\b|s\b)/g, '');

/** The first of each group of REASONS that are alike, in their order. @param {string[]} reasons */
export function distinctReasons(reasons) {
  const seen = new Set(['']);
  return reasons.filter((reason) => !seen.has(essenceOf(reason)) && seen.add(essenceOf(reason)));
}
