// SPDX-License-Identifier: MIT
// The display names of organizations. They seldom change, and no page waits for them.
import { effect, signal } from '@preact/signals';
import { get, session } from '../api.js';
/** @import { List } from '../types' */

const EVERY_MS = 60000;

export const organizations = signal(/** @type {Map<string, string>} */ (new Map())); // name -> title, of those that have one
/** @param {string} name */
export const organizationTitle = (name) => organizations.value.get(name) ?? name;

async function read() {
  const who = session.peek();
  /** @type {List<{ name: string, title?: string }>} */
  const { items } = await get('/organizations');
  const titles = new Map(items.flatMap((o) => (o.title ? [[o.name, o.title]] : [])));
  if (session.value === who && String([...titles]) !== String([...organizations.value])) organizations.value = titles;
}

effect(() => {
  if (!session.value) return;
  const update = () => read().catch(() => {}), // the names are shown instead
    timer = setInterval(() => document.hidden || update(), EVERY_MS);
  organizations.value = new Map(); // another key may see less
  queueMicrotask(update);
  return () => clearInterval(timer);
});
