// SPDX-License-Identifier: MIT
// The choices of fields that refer to something. A field names its kind with .refers in C, which is "x-refers-to" in openapi.json.
// The coordinator decides what is offered; this file only says how the picker of a kind behaves.
import { get } from '../api.js';
import { t } from '../i18n.js';
import { distinctName } from '../organizations.js';
import { monitors } from '../store.js';
import { browserZone } from './time_zones.js';
/** @import { Found, ReferenceKind } from './types' */

const SEARCH_MAX = 256;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** Responses have the names of monitors, and the ids of those that were removed. @param {string} text */
export function monitorName(text) {
  if (!UUID.test(text)) return text;
  const found = monitors.value.find((m) => m.id === text);
  return found ? distinctName(found) : t('pick_removed', { id: text.slice(-8) });
}

/** Kinds that are not listed have no peculiarities. @type {Record<string, ReferenceKind | undefined>} */
export const REFERENCES = {
  monitor: { nameOf: monitorName, acceptsText: true },
  monitor_name: { nameOf: monitorName },
  service: { nameOf: String, creates: () => true },
  label: {
    nameOf: String,
    creates: (text) => text.indexOf('=') > 0,
    explain: (text) => (text.indexOf('=') > 0 ? '' : t('pick_label_form', { value: text.replace(/^=/, '') })),
    placeholder: 'pick_label',
  },
  email_channel: { none: 'pick_no_email' },
  region: { none: 'pick_no_region' },
  region_set: { nameOf: String, creates: () => true },
  time_zone: { nameOf: String },
};

/**
 * The values that a field of KIND accepts in an object of ORGANIZATION. SELF is that object, if it is a stored monitor or group.
 * @param {string} kind @param {{ organization?: string, self?: string, search?: string, limit?: number }} query @returns {Promise<Found>}
 */
export async function findChoices(kind, { organization, self, search = '', limit = 50 }) {
  const given = { organization, for: self, search: search.slice(0, SEARCH_MAX), limit: String(limit) };
  const query = new URLSearchParams(Object.entries(given).flatMap(([name, value]) => (value ? [[name, value]] : [])));
  const found = await get(`/choices/${kind}?${query}`);
  if (kind !== 'time_zone' || search) return found;
  const own = (await findChoices(kind, { search: browserZone(), limit: 1 })).items.filter((o) => o.value === browserZone());
  const others = found.items.filter((o) => o.value !== browserZone());
  return { ...found, items: [...own.map((o) => ({ ...o, note: t('pick_browser_zone') })), ...others] };
}
