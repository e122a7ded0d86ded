// SPDX-License-Identifier: MIT
// People who can be notified. The coordinator makes a channel NAME.WAY of each address, and the person is the group of these.
import { t } from '../i18n.js';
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

/** @param {Receivers} r @param {string} name */
export const senderOf = (r, name) => r.senders.find((s) => s.name === name);

/** Whether R has a sender that can deliver by WAY. @param {Receivers} r @param {Way} way */
export const canSend = (r, way) => Boolean(senderOf(r, way === 'email' ? 'email' : 'twilio')?.[way === 'phone' ? 'callback_url' : 'name']);

/** Whether R has anybody whom a route or a rota could name. @param {Receivers} r */
export const hasRecipients = (r) => r.channels.length > 0 || r.people.length > 0;

/** @param {Contact} person */
export const waysOf = (person) => WAYS.filter((way) => person[way]);

/** The names of all channels of PERSON. @param {Contact} person */
export const channelsOf = (person) => [...waysOf(person).map((way) => `${person.name}.${way}`), ...(person.channels ?? [])];

/** NAME as people know it: the full name of a person, with the way if it is the channel of an address. @param {Receivers} r @param {string} name */
export function recipientWords(r, name) {
  for (const person of r.people) {
    const who = person.title ?? person.name,
      way = waysOf(person).find((x) => name === `${person.name}.${x}`);
    if (name === person.name) return who;
    if (way) return t('contact_by', { who, way: t(WAY_WORDS[way]) });
  }
  return name;
}
