// SPDX-License-Identifier: MIT
// The monitors that the filter in the URL leaves: its words, its organization, its state, and the only region that fails.
import { computed, effect } from '@preact/signals';
import { organizations } from '../organizations.js';
import { place } from '../place.js';
import { monitors } from '../store.js';
/** @import { MonitorHead as Monitor } from '../types' */

const PREPARED_AT_ONCE = 500;

/** @param {string} name */
export const query = (name) => place.value.searchParams.get(name) ?? '';
/** @param {string} text */
export const normalize = (text) => text.normalize('NFKC').toLowerCase();

/** @type {WeakMap<Monitor, string>} */
const texts = new WeakMap();
/** Makes the text in which the filter searches. @param {Monitor} m */
function prepare(m) {
  const labels = Object.entries(m.labels ?? {}).map(([name, value]) => `${name}=${value}`),
    text = normalize([m.name, m.organization, m.type, m.target, m.service, ...labels].join(' '));
  texts.set(m, text);
  return text;
}

// The texts are made while nobody waits, so that the first key press in the filter is as fast as the others.
effect(() => {
  const list = monitors.value;
  let next = 0;
  const step = () => {
    for (const m of list.slice(next, next + PREPARED_AT_ONCE)) if (!texts.has(m)) prepare(m);
    next += PREPARED_AT_ONCE;
    if (next < list.length && list === monitors.value) setTimeout(step);
  };
  setTimeout(step);
});

// Other changes of the URL, such as the order, filter nothing again.
const search = computed(() => query('q')),
  organization = computed(() => query('org')),
  region = computed(() => query('region')),
  state = computed(() => query('state'));
const titles = computed(() => new Map([...organizations.value].map(([name, title]) => [name, normalize(title)])));

/** Whether the filter leaves a monitor, whatever its state. */
export const matches = computed(() => {
  const words = normalize(search.value).split(/\s+/).filter(Boolean),
    org = organization.value,
    onlyIn = region.value,
    titleOf = titles.value;
  return (/** @type {Monitor} */ m) => {
    if ((org && m.organization !== org) || (onlyIn && m.fails_only_in !== onlyIn)) return false;
    for (const word of words)
      if (!(texts.get(m) ?? prepare(m)).includes(word) && !titleOf.get(m.organization)?.includes(word)) return false;
    return true;
  };
});

/** The headline and the counts are about these. */
export const scope = computed(() =>
  search.value || organization.value || region.value ? monitors.value.filter(matches.value) : monitors.value,
);
export const listed = computed(() => {
  const wanted = state.value;
  return wanted ? scope.value.filter((m) => m.state === wanted) : scope.value;
});
/** The user looks for particular monitors, and not only at one organization. */
export const isSearching = computed(() => Boolean(search.value || state.value || region.value));
export const isFiltered = computed(() => isSearching.value || Boolean(organization.value));
