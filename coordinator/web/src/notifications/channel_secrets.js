// SPDX-License-Identifier: MIT
// Channels and senders refer to URLs, addresses and passwords as secrets. What a user types is stored as one, and removed with its last use.
import { Refused, send } from '../api.js';
import { isGeneratedSecret, loadSchemas, textAt, withForm } from '../forms/schemas.js';
import { asBefore } from '../retries.js';
import { senderSchema } from './contacts.js';
import { store } from './document.js';
/** @import { Receivers } from './types' */

/** The names of the secrets that CHANNELS use. @param {object[]} channels @returns {string[]} */
export const secretsOf = (channels) => channels.flatMap((c) => Object.values(c).flat()).flatMap((x) => x?.secret ?? []);

/** The coordinator refuses to remove a secret that is in use. One that stays is listed under Secrets. @param {string[]} names */
const discard = (names) => Promise.allSettled(names.map((name) => send('DELETE', `/secrets/${encodeURIComponent(name)}`)));

/** CHANNEL with one recipient for each address in a text such as "a@example.com, b@example.com". @template {Record<string, unknown>} T @param {T} channel @returns {T} */
export function withSingleRecipients(channel) {
  const split = (/** @type {unknown} */ x) =>
    typeof x === 'string'
      ? x
          .trim()
          .split(/\s*[,;、]\s*/)
          .filter(Boolean)
      : [x];
  const key = ['email', 'sms', 'phone'].find((type) => channel[type]);
  return key ? { ...channel, [key]: [channel[key]].flat().flatMap(split) } : channel;
}

/** Replaces BEFORE by CHANGED. Each value gets a new secret, so a refused change leaves all as it was. @param {Receivers} changed @param {Receivers} before */
export async function storeWithSecrets(changed, before) {
  const schema = (await loadSchemas()).channel_settings,
    { channels, senders } = structuredClone({ ...changed, channels: changed.channels.map(withSingleRecipients) }),
    prefix = changed.organization === 'default' ? '' : `${changed.organization}/`;
  /** @type {string[]} */
  const created = [];
  /** @param {string} stem @param {unknown} value */
  const conceal = async (stem, value) => {
    if (!value || textAt(value, 'secret')) return value;
    const random = await asBefore(`${stem} ${JSON.stringify(value)}`, () =>
      crypto.getRandomValues(new Uint32Array(1))[0].toString(16).padStart(8, '0'),
    );
    const secret = `${prefix}${stem.replace(/^[\W_]+|[^\w.-]/g, '').slice(0, 48)}.auto-${random}`;
    await send('PUT', `/secrets/${encodeURIComponent(secret)}`, { value: typeof value === 'string' ? value : JSON.stringify(value) });
    created.push(secret);
    return { secret };
  };
  const forms = [
    ...channels.map((item) => ({ item, form: withForm(schema, item) })),
    ...senders.map((item) => ({ item, form: senderSchema(schema, item.name) })),
  ];
  let response;
  try {
    for (const { item, form } of forms)
      for (const [key, member] of Object.entries(form.properties ?? {})) {
        if (!member['x-secret-only'] || !item[key]) continue;
        const values = [];
        for (const value of member.type === 'array' ? [item[key]].flat().filter(Boolean) : [item[key]])
          values.push(await conceal(`${item.name ?? ''}.${key}`, value));
        item[key] = member.type === 'array' ? values : values[0];
      }
    response = await store({ ...changed, channels, senders });
  } catch (error) {
    if (!(error instanceof Refused && error.isLost)) await discard(created); // or else the next attempt needs them
    throw error;
  }
  const used = secretsOf([...channels, ...senders]);
  await discard(secretsOf([...before.channels, ...before.senders]).filter((name) => isGeneratedSecret(name) && !used.includes(name)));
  return response;
}
