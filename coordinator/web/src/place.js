// SPDX-License-Identifier: MIT
// The address is the whole state of a page, so that it can be sent to a colleague.
import { signal } from '@preact/signals';

export const place = signal(new URL(location.href));

/** @param {string} href @param {boolean} [replace] keeps the focus and adds nothing to the history */
export function go(href, replace = false) {
  history[replace ? 'replaceState' : 'pushState'](null, '', href);
  place.value = new URL(location.href);
  if (replace) return;
  scrollTo(0, 0);
  queueMicrotask(() => document.querySelector('main')?.focus({ preventScroll: true }));
}

/** The present address with other values in its query. @param {Record<string, string>} changes */
export function where(changes) {
  const url = new URL(place.value);
  for (const [name, value] of Object.entries(changes)) {
    if (value) url.searchParams.set(name, value);
    else url.searchParams.delete(name);
  }
  return url.pathname + url.search;
}

/** Follows links within the dashboard without loading it again. @param {MouseEvent} event */
function follow(event) {
  const link = event.target instanceof Element && event.target.closest('a[href^="/"]:not([target])');
  if (!link || event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  go(link.getAttribute('href') ?? '/');
}

export function followAddress() {
  addEventListener('popstate', () => {
    place.value = new URL(location.href);
  });
  addEventListener('click', follow);
}
