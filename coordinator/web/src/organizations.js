// SPDX-License-Identifier: MIT
// The organizations that the session sees. They seldom change, and no page waits for them.
import { computed, effect, signal } from '@preact/signals';
import { get, session } from './api.js';
import { t } from './i18n.js';
import { monitors } from './store.js';
/** @import { List } from './types' */

const EVERY_MS = 60000;

export const organizations = signal(/** @type {Map<string, string>} */ (new Map())); // name -> title, or the name again
/** A removed organization is called NAME~1 once its name is used again. @param {string} name */
export const organizationTitle = (name) =>
  organizations.value.get(name) ?? (name.includes('~') ? t('name_removed', { title: name.split('~')[0] }) : name);
/** The titles of those that X names. @param {{ organization?: string | null, organizations?: string[] | null }} x */
export const organizationTitles = (x) =>
  (x.organization && x.organization !== '*' ? [x.organization] : (x.organizations ?? [])).map(organizationTitle).join(', ');

const namesakes = computed(() => Map.groupBy(monitors.value, (m) => m.name));
/** The name of M, with its customer if another one has such a monitor. @param {{ name: string, organization: string }} m @param {(name: string) => string} [shorten] */
export function distinctName({ name, organization }, shorten = String) {
  const repeats = organization !== 'default' && (namesakes.value.get(name)?.length ?? 0) > 1;
  return repeats ? t('name_of', { name: shorten(name), owner: shorten(organizationTitle(organization)) }) : shorten(name);
}

const timeZones = signal(/** @type {Map<string, string | undefined> | null} */ (null));
/** The time zone that the organization NAME has chosen, if any. @param {string} name */
export const timeZoneOf = (name) => timeZones.value?.get(name);
export const knowsTimeZones = () => timeZones.value !== null;

/** The organization that an object gets if it names none. */
export const ownOrganization = computed(() => session.value?.organizations?.[0] ?? 'default');

/** Pages and forms show organizations only while this is true. A monitor can create one before the list is read again. */
export const severalOrganizations = computed(() => {
  const limited = session.value?.organizations;
  if (limited) return limited.length > 1;
  return [...organizations.value.keys()].some((name) => name !== 'default') || monitors.value.some((m) => m.organization !== 'default');
});

/** A column for the organization, unless there is only one. @template T @param {T} cell */
export const ifSeveral = (cell) => (severalOrganizations.value ? [cell] : []);

/** Whether pages name the organization NAME. They always name a former one. @param {string | null | undefined} name */
export const isNamed = (name) => Boolean(name) && (severalOrganizations.value || name !== ownOrganization.value);

/** A name such as default/mail as pages show it: without its organization while there is only one. @param {string} name */
export function shortName(name) {
  const prefix = `${ownOrganization.value}/`;
  return !severalOrganizations.value && name.startsWith(prefix) ? name.slice(prefix.length) : name;
}

/** Reads the list again. After an error, pages show names instead of titles. */
export async function readOrganizations() {
  const who = session.peek();
  if (!who) return;
  /** @type {List<{ name: string, title?: string, time_zone?: string }> | null} */
  const list = await get('/organizations').catch(() => null);
  if (!list || session.value !== who) return;
  const zones = new Map(list.items.map((o) => [o.name, o.time_zone]));
  if (!timeZones.value || String([...zones]) !== String([...timeZones.value])) timeZones.value = zones;
  const titles = new Map(list.items.map((o) => [o.name, o.title || o.name]));
  if (String([...titles]) !== String([...organizations.value])) organizations.value = titles;
}

effect(() => {
  if (!session.value) return;
  const timer = setInterval(() => document.hidden || readOrganizations(), EVERY_MS);
  organizations.value = new Map(); // another key may see less
  queueMicrotask(readOrganizations);
  return () => clearInterval(timer);
});
