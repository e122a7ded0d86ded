// SPDX-License-Identifier: MIT
// Who was notified of an alert, which notifications failed, and who is next.
import { useAnswer } from '../answer.js';
import { get } from '../api.js';
import { Problem } from '../form.jsx';
import { duration, moment, t } from '../i18n.js';
import { shortName } from '../organizations.js';
import { now } from '../store.js';
/** @import { Delivery, Whole } from './types' */

const POLL_MS = 5000; // a delivery is no event of the stream

/** @param {Delivery} d */
const hasFailed = (d) => d.state === 'given up' || (d.state === 'waiting' && d.error !== null);

/** @param {{ channel: string, all: Delivery[] }} props ALL: the notifications to this channel, oldest first */
function Channel({ channel, all }) {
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
        {!delivered && failed.length === 0 && t(all.some((d) => d.state === 'waiting') ? 'waiting' : 'alert_not_sent')}
      </td>
    </tr>
  );
}

/** @param {{ a: Whole }} props */
export function Recipients({ a }) {
  const { value, error } = useAnswer(
    /** @returns {Promise<{ items: Delivery[] }>} */ () => get(`/alerts/${a.case}/deliveries`),
    [a.case, a.state],
    POLL_MS,
  );
  const all = value?.items ?? [],
    channels = [...new Set(all.map((d) => d.channel))],
    next = a.state === 'open' && !a.muted_until ? (a.receivers ?? []).filter((r) => !r.told) : [];
  if (!error && channels.length + next.length === 0) return null;
  return (
    <section aria-labelledby="recipients">
      <h2 id="recipients">{t('who_is_told')}</h2>
      <Problem error={error} />
      <table class="evidence recipients">
        <tbody>
          {channels.map((channel) => (
            <Channel key={channel} channel={channel} all={all.filter((d) => d.channel === channel)} />
          ))}
          {next.map((r) => (
            <tr key={`next ${r.channel}`}>
              <th scope="row">
                <bdi>{shortName(r.channel)}</bdi>
              </th>
              <td>{t('alert_next', { time: duration(Date.parse(r.at) - now.value), at: moment(r.at, now.value) })}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
