// SPDX-License-Identifier: MIT
// Who was notified of an alert, who was woken, which notifications failed, and who is next.
import { useAnswer } from '../answer.js';
import { get } from '../api.js';
import { Problem } from '../form.jsx';
import { duration, moment, t } from '../i18n.js';
import { shortName } from '../organizations.js';
import { now } from '../store.js';
/** @import { Receiver } from '../types' */
/** @import { Delivery, Whole } from './types' */

const POLL_MS = 5000; // a delivery is no event of the stream

/** @param {Delivery} d */
const hasFailed = (d) => d.state === 'given up' || (d.state === 'waiting' && d.error !== null);

/** @param {string} key @param {string} at */
const planWords = (key, at) => t(key, { time: duration(Math.max(0, Date.parse(at) - now.value)), at: moment(at, now.value) });

/** @param {{ channel: string, all: Delivery[], plan?: Receiver }} props ALL: the notifications to this channel, oldest first */
function Channel({ channel, all, plan }) {
  const failed = all.filter(hasFailed),
    delivered = all.find((d) => d.state === 'delivered');
  return (
    <tr>
      <th scope="row">
        <bdi>{shortName(channel)}</bdi>
      </th>
      <td>
        {delivered && <div>{t(delivered.confirmed ? 'alert_delivered' : 'alert_accepted', { at: moment(delivered.at, now.value) })}</div>}
        {failed.length > 0 && (
          <div class="t-down">
            {t(failed.some((d) => d.state === 'waiting') ? 'alert_retrying' : 'alert_undelivered', { n: failed.length })}
            <small>
              <bdi>{failed[0].error}</bdi>
            </small>
          </div>
        )}
        {all.length > 0 && !delivered && failed.length === 0 && t(all.some((d) => d.state === 'waiting') ? 'waiting' : 'alert_not_sent')}
        {plan && !plan.told && plan.at !== plan.wakes_at && <div>{planWords('alert_next', plan.at)}</div>}
        {plan?.wakes_at && !plan.woken && <div>{planWords('alert_wakes', plan.wakes_at)}</div>}
        {plan?.wakes_at && plan.woken && delivered && <div>{planWords('alert_woken', plan.wakes_at)}</div>}
      </td>
    </tr>
  );
}

/** @param {{ a: Whole }} props */
export function Recipients({ a }) {
  const { value, error } = useAnswer(
    /** @returns {Promise<[{ items: Delivery[] }, { items: Receiver[] }]>} */
    () => Promise.all([get(`/alerts/${a.case}/deliveries`), get(`/alerts/${a.case}/receivers`)]),
    [a.case, a.state, a.muted_until],
    POLL_MS,
  );
  const all = value?.[0].items ?? [],
    plans = value?.[1].items ?? [],
    channels = [...new Set([...all, ...plans.filter((r) => !r.told)].map((one) => one.channel))];
  if (!error && channels.length === 0) return null;
  return (
    <section aria-labelledby="recipients">
      <h2 id="recipients">{t('who_is_told')}</h2>
      <Problem error={error} />
      <table class="evidence recipients">
        <tbody>
          {channels.map((channel) => (
            <Channel
              key={channel}
              channel={channel}
              all={all.filter((d) => d.channel === channel)}
              plan={plans.find((r) => r.channel === channel)}
            />
          ))}
        </tbody>
      </table>
    </section>
  );
}
