// SPDX-License-Identifier: MIT
// What happened to an alert, minute by minute, and the form for a comment.
import { Bell } from 'lucide';
import { signOf } from '../alerts.jsx';
import { useLive } from '../answer.js';
import { get } from '../api.js';
import { duration, t } from '../i18n.js';
import { Seats, When } from '../marks.jsx';
import { StateIcon } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Icon } from '../ui/icon.jsx';
import { Panel } from '../ui/panel.jsx';
import { byPerson, recipientWords } from './recipients.jsx';
import { authorOf } from './summary.jsx';
import { unitOf } from './unit.js';
/** @import { Alert, Api, Vote } from '../types' */

/** @typedef {{ at: string | null | undefined, state: string, text: string, by?: string, votes?: Vote[] }} Moment */

/** What people did before the alert was reopened. @type {Record<string, { state: string, text: string }>} */
const PAST = {
  acknowledged: { state: 'up', text: 't_ack' },
  closed: { state: 'up', text: 't_closed_by' },
  reopened: { state: 'degraded', text: 't_reopened' },
};

/** The key of the text for a notification that has ended. @param {Api<'delivery'>} d */
const outcomeOf = (d) => (d.state === 'given up' ? 't_undelivered' : d.woke ? 't_woken' : 't_notified');

/** One moment for the notifications of one second with the same outcome. @param {Api<'delivery'>[]} deliveries @returns {Moment[]} */
function notifications(deliveries) {
  const ended = deliveries.filter((d) => d.state === 'delivered' || d.state === 'given up');
  return [...Map.groupBy(ended, (d) => d.at.slice(0, 19) + d.event + outcomeOf(d)).values()].map((all) => {
    const who = byPerson(all, () => 0).map(recipientWords);
    return { at: all[0].at, state: all[0].state === 'given up' ? 'down' : 'notified', text: t(outcomeOf(all[0]), { who: who.join('; ') }) };
  });
}

/** What happened, oldest first. @param {Alert} a @param {Api<'delivery'>[]} deliveries */
function story(a, deliveries) {
  // The votes of a flapping alert are those of its last change, and not its cause.
  const isFlapping = a.kind === 'flapping',
    { quorum, votes } = isFlapping ? {} : (a.opening ?? a);
  /** @type {Moment[]} */
  const moments = [
    { at: a.objective ? null : a.started_at, state: 'degraded', text: t('t_first') },
    {
      at: a.opened_at,
      state: signOf(a),
      text: quorum
        ? t('t_open', { n: quorum.counted.down + quorum.counted.warning, of: quorum.seats, unit: unitOf(votes) })
        : t(isFlapping ? 't_open_flapping' : 'open'),
      votes,
    },
    {
      at: a.acknowledged_at,
      state: 'up',
      text: a.acknowledged_by ? t('t_ack', { who: authorOf(a, a.acknowledged_by) }) : t('alert_taken'),
    },
    ...(a.past_acts ?? []).map((x) => ({ at: x.at, state: PAST[x.what].state, text: t(PAST[x.what].text, { who: authorOf(a, x.by) }) })),
    ...(a.comments ?? []).map((c) => ({ at: c.at, state: 'pending', text: c.text, by: c.by })),
    { at: a.ended_at, state: 'up', text: t('t_ended') },
    {
      at: a.closed_at,
      state: a.closed_because ? 'paused' : 'up',
      text: a.closed_by ? t('t_closed_by', { who: a.closed_by }) : t(a.closed_because ? 't_closed_unrecovered' : 't_closed'),
      votes: a.recovery?.votes,
    },
    { at: a.reopened_at, state: signOf(a), text: a.reopened_by ? t('t_reopened', { who: a.reopened_by }) : t('alert_reopened') },
    ...notifications(deliveries),
  ];
  return moments.filter((x) => x.at).sort((x, y) => Date.parse(x.at ?? '') - Date.parse(y.at ?? ''));
}

/**
 * Without ON_SEND, the caller cannot comment. COMMENT also goes with the next action on the alert.
 * @param {{ a: Alert, comment: string, onInput: (comment: string) => void, onSend?: () => Promise<unknown> }} props
 */
export function Timeline({ a, comment, onInput, onSend }) {
  const { value } = useLive(() => get(`/alerts/${a.case}/deliveries`), [a.case, a.state]);
  return (
    <Panel
      id="line"
      title={t('timeline')}
      description={a.started_at && !a.objective && t('took', { time: duration(Date.parse(a.opened_at) - Date.parse(a.started_at)) })}
    >
      <ol class="timeline">
        {story(a, value?.items ?? []).map((x, i) => (
          <li key={i}>
            <When at={x.at ?? ''} />
            {x.state === 'notified' ? <Icon of={Bell} /> : <StateIcon state={x.state} />}
            <div>
              <bdi class="lines">{x.text}</bdi>
              {x.by && (
                <small>
                  <bdi>{x.by}</bdi>
                </small>
              )}
              {x.votes && x.votes.length > 0 && <Seats votes={x.votes} />}
            </div>
          </li>
        ))}
      </ol>
      {onSend && (
        <div class="field comment">
          <label for="note">{t('comment')}</label>
          <textarea
            id="note"
            rows={2}
            maxLength={500}
            placeholder={t('comment_hint')}
            value={comment}
            onInput={(e) => onInput(e.currentTarget.value)}
          />
          <Button disabled={!comment} onClick={onSend}>
            {t('send')}
          </Button>
        </div>
      )}
    </Panel>
  );
}
