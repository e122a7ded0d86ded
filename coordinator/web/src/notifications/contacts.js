// SPDX-License-Identifier: MIT
// People who can be notified. The coordinator makes a channel NAME.WAY of each address, and the person is the group of these.
import { t } from '../i18n.js';
/** @import { Schema } from '../forms/types' */
/** @import { Contact, List, Receivers, Way } from './types' */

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

/** @param {Contact} person */
export const waysOf = (person) => WAYS.filter((way) => person[way]);

/** NAME as people know it: its title, with the way if it is one way of a person or a rota. @param {Receivers} r @param {string} name @returns {string} */
export function recipientWords(r, name) {
  const all = [...r.people, ...r.channels, ...r.groups, ...r.rotas],
    item = all.find((x) => x.name === name);
  if (item) return String(item.title ?? name);
  for (const way of WAYS) {
    const owner = all.find((x) => name === `${x.name}.${way}`);
    if (owner) return t('contact_by', { who: recipientWords(r, owner.name), way: t(WAY_WORDS[way]) });
  }
  return name;
}

/** The first recipients of ROUTE. @param {Receivers} r @param {import('./types').Route} route */
export const routeRecipients = (r, route) => (route.to ?? []).map((name) => recipientWords(r, name)).join(t('route_separator'));

/** Like recipientWords(), for a channel as the API names it, with its organization. @param {Receivers} r @param {string} channel */
export const channelWords = (r, channel) =>
  channel.startsWith(`${r.organization}/`) ? recipientWords(r, channel.slice(r.organization.length + 1)) : channel;

/** @param {Receivers} r @param {List} list @param {string} name */
export function itemWords(r, list, name) {
  if (list === 'senders') return t(SENDERS[name].title);
  return list === 'routes' ? (r.routes.find((x) => x.name === name)?.title ?? name) : recipientWords(r, name);
}
