// SPDX-License-Identifier: MIT
// Asks before a change that has consequences which its form does not show. The coordinator says what they are for the receivers.
import { Refused, send } from '../api.js';
import { t } from '../i18n.js';
import { confirm } from '../ui/messages.js';
import { bodyOf, confirmed, read } from './document.js';
/** @import { Receivers } from './types' */

/** For each kind of consequence, the field at which the coordinator warns of the same fact after the change. @type {Record<string, string>} */
const WARNED_AT = { unreached: 'notifications', unused: 'name', silenced: 'name' };
const SELECTOR_FIELDS = ['services', 'labels'];

/**
 * Rejects if the user declines. Without consequences it asks nothing, unless the change removes the item with the title REMOVED.
 * ZONE: the organization gets this time zone. UNMATCHED: the sentences about selectors that match nothing.
 * @param {Receivers} changed @param {{ removed?: string, zone?: string, unmatched?: string[] }} [options]
 */
export async function confirmChange(changed, { removed, zone, unmatched = [] } = {}) {
  const query = new URLSearchParams(zone ? { time_zone: zone } : {});
  const { items } = await send('POST', `/receivers/${encodeURIComponent(changed.organization)}/consequences?${query}`, bodyOf(changed));
  const known = await ask(unmatched, { removed, others: items.map((x) => x.words) });
  confirmed.set(changed, [...known, ...items.flatMap((x) => WARNED_AT[x.kind] ?? [])]);
}

/**
 * Rejects if the user declines, and asks nothing if there is nothing to say. Returns the fields whose warnings would repeat UNMATCHED.
 * @param {string[]} unmatched @param {{ removed?: string, others?: string[] }} [options]
 */
export async function ask(unmatched, { removed, others = [] } = {}) {
  const items = [...unmatched, ...others];
  if (items.length === 0 && !removed) return [];
  const list = (
    <ul class="consequences">
      {items.map((words) => (
        <li key={words}>
          <bdi>{words}</bdi>
        </li>
      ))}
    </ul>
  );
  const question = removed
    ? { title: t('remove'), subject: removed, danger: true }
    : { title: t(others.length ? 'change_also' : 'select_question'), action: t('change_anyway') };
  if (!(await confirm({ ...question, text: items.length ? list : undefined }))) throw new Declined({ detail: t('change_declined') });
  return unmatched.length ? SELECTOR_FIELDS : [];
}

/** The same before ORGANIZATION gets the time zone ZONE, which moves handovers and the hours of routes. @param {string} organization @param {unknown} zone */
export async function confirmZone(organization, zone) {
  const receivers = await read(organization);
  if (receivers.rotas.length + receivers.routes.length > 0) await confirmChange(receivers, { zone: String(zone || 'UTC') });
}

export class Declined extends Refused {}

/** For a button, which need not say that the user has declined. @param {unknown} error */
export function unlessDeclined(error) {
  if (!(error instanceof Declined)) throw error;
}
