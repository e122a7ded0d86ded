// SPDX-License-Identifier: MIT
// Channels refer to URLs, addresses and passwords as secrets. What a user types is stored as one, and removed with its last use.
import { send } from '../api.js';
import { loadSchemas, withForm } from '../forms/schemas.js';
import { store } from './receivers.jsx';
/** @import { Receivers } from './types' */

/** Whether the name of a secret was generated here. Other secrets are never removed. @param {string} [name] */
export const isGenerated = (name = '') => /\.auto-[0-9a-f]{8}$/.test(name);

/** The names of the secrets that CHANNELS use. @param {object[]} channels @returns {string[]} */
export const secretsOf = (channels) => channels.flatMap((c) => Object.values(c).flat()).flatMap((x) => x?.secret ?? []);

/** The coordinator refuses to remove a secret that is in use. One that stays is listed under Secrets. @param {string[]} names */
const discard = (names) => Promise.allSettled(names.map((name) => send('DELETE', `/secrets/${encodeURIComponent(name)}`)));

/** Replaces BEFORE by CHANGED. Each value gets a new secret, so a refused change leaves the channel as it was. @param {Receivers} before @param {Receivers} changed */
export async function storeChannels(before, changed) {
  const schema = (await loadSchemas()).channel_settings,
    channels = structuredClone(changed.channels),
    prefix = changed.organization === 'default' ? '' : `${changed.organization}/`;
  /** @type {string[]} */
  const created = [];
  /** @param {string} stem @param {any} value */
  const conceal = async (stem, value) => {
    if (!value || value.secret) return value;
    const random = crypto.getRandomValues(new Uint32Array(1))[0].toString(16).padStart(8, '0');
    const secret = `${prefix}${stem.replace(/^[\W_]+|[^\w.-]/g, '').slice(0, 48)}.auto-${random}`;
    await send('PUT', `/secrets/${encodeURIComponent(secret)}`, { value: typeof value === 'string' ? value : JSON.stringify(value) });
    created.push(secret);
    return { secret };
  };
  try {
    for (const channel of channels)
      for (const [key, member] of Object.entries(withForm(schema, channel).properties ?? {})) {
        if (!member['x-secret-only'] || !channel[key]) continue;
        const values = [];
        for (const value of member.type === 'array' ? [channel[key]].flat().filter(Boolean) : [channel[key]])
          values.push(await conceal(`${channel.name ?? ''}.${key}`, value));
        channel[key] = member.type === 'array' ? values : values[0];
      }
    await store({ ...changed, channels });
  } catch (error) {
    await discard(created);
    throw error;
  }
  const used = secretsOf(channels);
  await discard(secretsOf(before.channels).filter((name) => isGenerated(name) && !used.includes(name)));
}
