// SPDX-License-Identifier: MIT
// Who was notified of an alert, who was woken, which notifications failed, and who is next.
import { Check, CircleX, Clock } from 'lucide';
import { useLive } from '../answer.js';
import { get, session } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { duration, lang, moment, t } from '../i18n.js';
import { shortName } from '../organizations.js';
import { now } from '../store.js';
import { Icon } from '../ui/icon.jsx';
import { Loading } from '../ui/loading.jsx';
/** @import { Alert, Api, Receiver } from '../types' */

/** @typedef {Api<'delivery'>} Delivery */
/** @typedef {Pick<Receiver, 'channel' | 'title' | 'person'>} Recipient */

/** So many lines of past and of future notifications are shown, which keeps the runbook in view. */
const SHOWN = { past: 3, next: 2 };
/** @type {Record<string, string>} */
const WAYS = { email: 'way_email', sms: 'way_sms', phone: 'way_phone' };
const ICONS = { failed: CircleX, sent: Check, next: Clock };

/** "Anna Weber, by email and SMS", or the name of a channel. @param {Recipient[]} all the channels of one person, or one channel */
export function recipientWords(all) {
  const [{ channel, title, person }] = all;
  if (!person) return title ?? shortName(channel);
  const ways = all.map((r) => (r.person?.way ? t(WAYS[r.person.way]) : (r.title ?? shortName(r.channel))));
  return t('recipient_by', { name: person.title, ways: new Intl.ListFormat(lang.value).format(ways) });
}

/**
 * Groups the channels of a person for which LIKENESS is the same.
 * @template {Recipient} T @param {T[]} all @param {(one: T) => unknown} likeness
 */
export const byPerson = (all, likeness) => [
  ...Map.groupBy(all, (one) => JSON.stringify([one.person?.name ?? one.channel, Boolean(one.person), likeness(one)])).values(),
];

/** @typedef {{ key: string, at?: string, n?: number, planned?: boolean }} Note */

/** @param {Delivery[]} deliveries to one channel, oldest first @param {Receiver | undefined} plan */
function statusOf(deliveries, plan) {
  const failed = deliveries.filter((d) => d.state === 'given up' || (d.state === 'waiting' && d.error !== null)),
    delivered = deliveries.find((d) => d.state === 'delivered'),
    queued = deliveries.find((d) => d.state === 'waiting' || d.state === 'sending');
  /** @type {Note[]} */
  const notes = [];
  // The coordinator stores when a message was queued, but not when it left, which is later for a digest or after a retry.
  if (delivered) notes.push({ key: delivered.confirmed ? 'alert_delivered' : 'alert_accepted', at: delivered.at });
  if (failed.length)
    notes.push({ key: failed.some((d) => d.state === 'waiting') ? 'alert_retrying' : 'alert_undelivered', n: failed.length });
  if (deliveries.length && !notes.length) notes.push(queued ? { key: 'alert_queued', at: queued.at } : { key: 'alert_not_sent' });
  if (plan && !plan.told && plan.at !== plan.wakes_at) notes.push({ key: 'alert_next', at: plan.at, planned: true });
  if (plan?.wakes_at && !plan.woken) notes.push({ key: 'alert_wakes', at: plan.wakes_at, planned: true });
  // The plan ends with the alert, and deliveries that older versions made do not say whether they woke.
  const wokenAt = plan?.woken ? plan.wakes_at : deliveries.find((d) => d.woke)?.at;
  if (wokenAt && delivered) notes.push({ key: 'alert_woken', at: wokenAt });
  /** @type {keyof typeof ICONS} */
  const kind = failed.length || notes[0]?.key === 'alert_not_sent' ? 'failed' : delivered ? 'sent' : 'next';
  return { kind, notes, error: failed[0]?.error };
}

/** @param {Note} note */
const noteWords = ({ key, at, n = 0 }) => t(key, at ? { time: duration(Date.parse(at) - now.value), at: moment(at, now.value) } : { n });

/** @param {{ groups: (Recipient & ReturnType<typeof statusOf>)[][] }} props */
const Lines = ({ groups }) => (
  <ul class="icon-list">
    {groups.map((group) => {
      const [{ channel, kind, notes, error }] = group;
      return (
        <li key={channel} class={kind}>
          <Icon of={ICONS[kind]} />
          <div>
            <bdi class="recipient">{recipientWords(group)}</bdi>
            <small>{notes.map(noteWords).join(' · ')}</small>
            {error && (
              <small>
                <bdi>{error}</bdi>
              </small>
            )}
          </div>
        </li>
      );
    })}
  </ul>
);

/** Why nobody has been notified, and nobody is next. @param {Alert} a */
function nobodyWords(a) {
  if (a.reaches_nobody) return t('reaches_nobody');
  return t(session.value?.organizations ? 'none_of_yours' : 'recipients_none');
}

/** @param {{ a: Alert }} props */
export function Recipients({ a }) {
  const { value, error } = useLive(
    () => Promise.all([get(`/alerts/${a.case}/deliveries`), get(`/alerts/${a.case}/receivers`)]),
    [a.case, a.state, a.muted_until],
  );
  if (!value) return error ? <Problem error={error} /> : <Loading rows={2} />;
  const [{ items: deliveries }, { items: plans }] = value;
  const recipients = new Map([...deliveries, ...plans.filter((r) => !r.told)].map((one) => [one.channel, one]));
  const all = [...recipients].map(([channel, { title, person }]) => ({
    channel,
    title,
    person,
    ...statusOf(
      deliveries.filter((d) => d.channel === channel),
      plans.find((r) => r.channel === channel),
    ),
  }));
  const groups = byPerson(all, (one) => [one.error, one.notes.map((note) => [note.key, note.n, note.planned && note.at])]);
  /** @param {keyof typeof ICONS} kind */
  const of = (kind) => groups.filter(([one]) => one.kind === kind);
  const past = [...of('failed'), ...of('sent')],
    next = of('next').sort(([x], [y]) => (x.notes[0]?.at ?? '').localeCompare(y.notes[0]?.at ?? '')),
    rest = [...past.slice(SHOWN.past), ...next.slice(SHOWN.next)];
  return (
    <div class="recipients">
      <Problem error={error} />
      {groups.length === 0 ? (
        <p class={a.reaches_nobody && !a.closed_at ? 't-down' : 'quiet'}>{nobodyWords(a)}</p>
      ) : (
        <Lines groups={[...past.slice(0, SHOWN.past), ...next.slice(0, SHOWN.next)]} />
      )}
      {rest.length > 0 && (
        <details>
          <summary>{t('recipients_more', { n: rest.length })}</summary>
          <Lines groups={rest} />
        </details>
      )}
    </div>
  );
}
