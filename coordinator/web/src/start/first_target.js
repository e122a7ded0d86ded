// SPDX-License-Identifier: MIT
/** What the first screen passes to the page Add. It is not in the URL, because it may have a password, and a link must start no check. */
export const firstTarget = { text: '' };
