// SPDX-License-Identifier: MIT
// Test messages, through a stored channel and through the one in a form.
import { useState } from 'preact/hooks';
import { Refused, send } from '../api.js';
import { t } from '../i18n.js';
import { withSingleRecipients } from './channel_secrets.js';
/** @import { DraftOf } from '../draft/draft.js' */
/** @import { JsonObject } from '../forms/types' */
/** @import { Api, Input } from '../types' */

/** A test call may wait for another call, and the coordinator gives each up to five minutes. */
const TIMEOUT_MS = 12 * 60000;

/** @param {Api<'channel_test'>} r */
function resultWords(r) {
  if (!r.delivered) return t('test_failed', { why: r.problem ?? '' });
  return t(r.confirmed ? 'test_ok' : 'test_accepted') + (r.warning ? ` (${r.warning})` : '');
}

/** @param {string} channel */
export const tryStored = (channel) => send('POST', `/channels/${encodeURIComponent(channel)}/test`, undefined, TIMEOUT_MS);
/** @param {string} channel */
export const testStored = (channel) => tryStored(channel).then(resultWords);

/** A recipient whose input was emptied is left out, as in saving. @param {JsonObject} channel */
const withoutGaps = (channel) =>
  /** @type {Input<'channel_draft'>} */ (
    Object.fromEntries(Object.entries(channel).map(([key, x]) => [key, Array.isArray(x) ? x.filter(Boolean) : x]))
  );

/** The button in the bar of the form. AT precedes the paths of the form's fields, and CHANNEL_OF makes a channel of its value.
 * @param {{ draft: DraftOf<JsonObject>, organization: string, at: string, channelOf?: (value: JsonObject) => JsonObject }} props */
export function TestDraft({ draft, organization, at, channelOf = (value) => value }) {
  const [passed, pass] = useState(/** @type {{ channel: JsonObject, words: string } | null} */ (null));
  /** @param {JsonObject} channel */
  async function test(channel) {
    pass(null);
    const result = await send(
      'POST',
      `/receivers/${encodeURIComponent(organization)}/test`,
      withoutGaps(withSingleRecipients(channelOf(channel))),
      TIMEOUT_MS,
    ).catch((/** @type {Refused} */ refused) => {
      const errors = refused.mistakes.map((x) => ({ ...x, path: x.path && `${at}.${x.path}` }));
      throw errors.length ? new Refused({ errors }) : refused;
    });
    if (!result.delivered) throw new Refused({ detail: resultWords(result) });
    pass({ channel, words: resultWords(result) });
  }
  return (
    <>
      <button type="button" disabled={draft.busy} onClick={() => draft.run(test)}>
        {t('test')}
      </button>
      <span role="status" class="tested">
        {JSON.stringify(passed?.channel) === JSON.stringify(draft.value) && passed?.words}
      </span>
    </>
  );
}
