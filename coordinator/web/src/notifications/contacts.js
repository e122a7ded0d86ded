// SPDX-License-Identifier: MIT
// People who can be notified. The coordinator makes a channel NAME.WAY of each address, and the person is the group of these.
import { send } from '../api.js';
import { loadSchemas } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { isGenerated, secretsOf } from './channel_secrets.js';
import { bodyOf } from './receivers.jsx';
/** @import { Schema } from '../forms/types' */
/** @import { Contact, Receivers, Way } from './types' */

/** @type {Way[]} */
export const WAYS = ['email', 'sms', 'phone'];
export const WAY_WORDS = { email: 'contact_email', sms: 'contact_sms', phone: 'contact_phone' };

/** The ways of each sender, the fields that its form shows first, and the keys of its texts.
 * @type {Record<string, { ways: Way[], first: string[], title: string, about: string, missing: string }>} */
export const SENDERS = {
  email: {
    ways: ['email'],
    first: ['server', 'from', 'user', 'password'],
    title: 'sender_email',
    about: 'sender_email_about',
    missing: 'sender_email_missing',
  },
  twilio: {
    ways: ['sms', 'phone'],
    first: ['account', 'token', 'from', 'callback_url'],
    title: 'sender_twilio',
    about: 'sender_twilio_about',
    missing: 'sender_twilio_missing',
  },
};

/** The fields of the channels that use the sender NAME, without their recipients. @param {Schema} channel @param {string} name @returns {Schema} */
export function senderSchema(channel, name) {
  const { ways } = SENDERS[name],
    forms = ways.map((way) => channel['x-forms']?.[way] ?? {});
  const properties = Object.assign({}, ...forms.map((form) => form.properties));
  for (const way of ways) delete properties[way];
  return { type: 'object', properties, required: forms[0].required?.filter((key) => key in properties) };
}

/** @param {Receivers} r */
export const storeWithPeople = (r) =>
  send('PUT', `/receivers/${encodeURIComponent(r.organization)}`, { ...bodyOf(r), people: r.people, senders: r.senders });

/** As for channels, each typed credential becomes a new secret, and generated secrets go with their last use. @param {Receivers} changed @param {Receivers} before */
export async function storeSenders(changed, before) {
  const schemas = await loadSchemas(),
    senders = structuredClone(changed.senders ?? []),
    prefix = changed.organization === 'default' ? '' : `${changed.organization}/`;
  const path = (/** @type {string} */ name) => `/secrets/${encodeURIComponent(name)}`;
  let stored = before.senders ?? [];
  const generated = secretsOf(stored).filter((name) => isGenerated(name));
  try {
    for (const sender of senders)
      for (const [key, member] of Object.entries(senderSchema(schemas.channel_settings, sender.name).properties ?? {})) {
        if (!member['x-secret-only'] || !sender[key] || sender[key].secret) continue;
        const random = crypto.getRandomValues(new Uint32Array(1))[0].toString(16).padStart(8, '0');
        const secret = `${prefix}${sender.name}.${key}.auto-${random}`;
        await send('PUT', path(secret), { value: sender[key] });
        generated.push(secret);
        sender[key] = { secret };
      }
    await storeWithPeople({ ...changed, senders });
    stored = senders;
  } finally {
    await Promise.allSettled(generated.filter((name) => !secretsOf(stored).includes(name)).map((name) => send('DELETE', path(name))));
  }
}

/** @param {Receivers} r @param {string} name */
export const senderOf = (r, name) => r.senders?.find((s) => s.name === name);

/** Whether R has a sender that can deliver by WAY. @param {Receivers} r @param {Way} way */
export const canSend = (r, way) => Boolean(senderOf(r, way === 'email' ? 'email' : 'twilio')?.[way === 'phone' ? 'callback_url' : 'name']);

/** Whether R has anybody whom a route or a rota could name. @param {Receivers} r */
export const hasRecipients = (r) => r.channels.length > 0 || Boolean(r.people?.length);

/** @param {Contact} person */
export const waysOf = (person) => WAYS.filter((way) => person[way]);

/** The names of all channels of PERSON. @param {Contact} person */
export const channelsOf = (person) => [...waysOf(person).map((way) => `${person.name}.${way}`), ...(person.channels ?? [])];

/** NAME as people know it: the full name of a person, with the way if it is the channel of an address. @param {Receivers} r @param {string} name */
export function recipientWords(r, name) {
  for (const person of r.people ?? []) {
    const who = person.title ?? person.name,
      way = waysOf(person).find((x) => name === `${person.name}.${x}`);
    if (name === person.name) return who;
    if (way) return t('contact_by', { who, way: t(WAY_WORDS[way]) });
  }
  return name;
}
