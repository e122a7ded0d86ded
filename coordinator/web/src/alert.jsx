// SPDX-License-Identifier: MIT
// One alert: what happened, minute by minute, on which evidence, and what people do about it.
import { useState } from 'preact/hooks';
import { Actions as MonitorActions } from './actions.jsx';
import { Budget } from './alert/budget.jsx';
import { Decision, Excerpt, Runbook, SlowPhase } from './alert/cause.jsx';
import { Graph } from './alert/graph.jsx';
import { Recipients } from './alert/recipients.jsx';
import { lastedOf, reasonOf, signOf, summaryOf } from './alerts.jsx';
import { useAnswer } from './answer.js';
import { get, may, send } from './api.js';
import { FailedRequests, Redirects, Steps } from './chains.jsx';
import { Problem } from './form.jsx';
import { responseMs } from './history.js';
import { duration, lang, moment, t } from './i18n.js';
import { Mark, Opinion, Seats, State, When, byRegion, sawWords, says, title } from './marks.jsx';
import { Measures, measuresOf } from './measures.jsx';
import { Paths } from './paths.jsx';
import { alerts, monitors, now, probeName, refresh } from './store.js';
/** @import { Whole as Document } from './alert/types' */
/** @import { Explanation, Vote } from './types' */

/** @typedef {{ at: string | null | undefined, state: string, text: string, by?: string, votes?: Vote[] }} Moment */

const POLL_MS = 5000; // a mute or the next escalation step changes an alert without an event

/** What people did before the alert was reopened. @type {Record<string, { state: string, text: string }>} */
const PAST = {
  acknowledged: { state: 'maintenance', text: 't_ack' },
  closed: { state: 'up', text: 't_closed_by' },
  reopened: { state: 'degraded', text: 't_reopened' },
};

/** What happened, oldest first. @param {Document} a */
function story(a) {
  const { quorum, votes } = a.opening ?? a;
  /** @type {Moment[]} */
  const moments = [
    { at: a.objective ? null : a.started_at, state: 'degraded', text: t('t_first') },
    {
      at: a.opened_at,
      state: signOf(a),
      text: quorum ? t('t_open', { n: quorum.counted.down + quorum.counted.warning, of: quorum.seats }) : t('open'),
      votes,
    },
    { at: a.acknowledged_at, state: 'maintenance', text: a.acknowledged_by ? t('t_ack', { who: a.acknowledged_by }) : t('alert_taken') },
    ...(a.past_acts ?? []).map((x) => ({ at: x.at, state: PAST[x.what].state, text: t(PAST[x.what].text, { who: x.by }) })),
    ...(a.comments ?? []).map((c) => ({ at: c.at, state: 'pending', text: c.text, by: c.by })),
    { at: a.ended_at, state: 'up', text: t('t_ended') },
    { at: a.closed_at, state: 'up', text: a.closed_by ? t('t_closed_by', { who: a.closed_by }) : t('t_closed'), votes: a.recovery?.votes },
    { at: a.reopened_at, state: signOf(a), text: a.reopened_by ? t('t_reopened', { who: a.reopened_by }) : t('alert_reopened') },
  ];
  return moments.filter((x) => x.at).sort((x, y) => Date.parse(x.at ?? '') - Date.parse(y.at ?? ''));
}

/** @param {{ a: Document }} props */
const Timeline = ({ a }) => (
  <ol class="timeline">
    {story(a).map((x) => (
      <li key={x.at + x.text}>
        <When at={x.at ?? ''} />
        <Mark state={x.state} />
        <div>
          <bdi>{x.text}</bdi>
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
);

/** Votes that differ only in their probe and their response time are one group. @param {Vote[]} votes */
function alike(votes) {
  /** @type {Map<string, Vote[]>} */
  const groups = new Map();
  for (const v of [...votes].sort(byRegion)) {
    const key = JSON.stringify([says(v), sawWords(v) ?? v.why, v.address, v.second_opinion?.state]);
    groups.set(key, [...(groups.get(key) ?? []), v]);
  }
  return [...groups.values()];
}

/** @param {{ votes: Vote[] }} props */
function Witnesses({ votes }) {
  const [v] = votes,
    times = votes.map(responseMs).filter((ms) => ms !== undefined),
    range = [...new Set([Math.min(...times), Math.max(...times)])].join('–');
  const probes = votes.map((x) => probeName(x.probe)).filter(Boolean);
  return (
    <tr>
      <th scope="row">
        {votes.map((x) => title(x.region)).join(', ')}
        <small>{probes.join(', ')}</small>
      </th>
      <td>
        <State state={says(v)} />
      </td>
      <td>
        <bdi>{sawWords(v) ?? v.why}</bdi>
        <small class="mono">{[v.address, times.length > 0 && `${range} ms`].filter(Boolean).join(' · ')}</small>
        <Opinion vote={v} />
      </td>
    </tr>
  );
}

/** @param {{ a: Document }} props */
function Evidence({ a }) {
  const votes = (a.opening ?? a).votes ?? [],
    seen = a.observed;
  if (votes.length === 0) return null; // nobody votes on a probe or an SLO
  return (
    <section aria-labelledby="votes">
      <h2 id="votes">{t('evidence')}</h2>
      <table class="evidence">
        <tbody>
          {alike(votes).map((group) => (
            <Witnesses key={group[0].probe} votes={group} />
          ))}
        </tbody>
      </table>
      {a.picture && (
        <a class="picture" href={`/api/v1/alerts/${a.id}/picture`} target="_blank" rel="noopener">
          <img src={`/api/v1/alerts/${a.id}/picture`} alt="" />
          {t('picture')} · {title(a.picture.region)}
        </a>
      )}
      <Decision id={a.case} />
      {a.paths && <Paths paths={a.paths} />}
      {seen && measuresOf(seen).length > 0 && <Measures seen={[seen]} />}
      {seen?.failed_requests && <FailedRequests seen={seen} />}
      {seen?.journey && <Steps steps={seen.journey} failed={a.kind === 'down' || a.kind === 'regional'} />}
      {seen?.hops && seen.hops.length > 1 && <Redirects hops={seen.hops} />}
    </section>
  );
}

/** @type {Record<string, (id: string, note: object) => Promise<Document>>} */
const REQUESTS = {
  ack: (id, note) => send('POST', `/alerts/${id}/ack`, note),
  ack_cause: async (id, note) => {
    await send('POST', '/alerts/ack', { ...note, alerts: [id], cause: true });
    return get(`/alerts/${id}`);
  },
  comment: (id, note) => send('POST', `/alerts/${id}/comment`, note),
  close: (id, note) => send('POST', `/alerts/${id}/close`, note),
  reopen: (id, note) => send('POST', `/alerts/${id}/reopen`, note),
};

/** Check now, Mute and the link to the status pages. @param {{ a: Document, changed: () => void }} props */
function Tools({ a, changed }) {
  const m = monitors.value.find((x) => x.id === a.monitor?.id);
  const { value } = useAnswer(/** @returns {Promise<Explanation>} */ () => get(`/monitors/${a.monitor?.id}/explain`), [a]);
  return m ? <MonitorActions m={m} mute={value?.mute} changed={changed} onAlert /> : null;
}

/** The buttons, and a comment that goes with any of them. @param {{ a: Document, changed: (a: Document) => void }} props */
function Actions({ a, changed }) {
  const [text, write] = useState(''),
    [error, fail] = useState(''),
    [unstored, keep] = useState(''), // the action that has to be repeated, though the alert shows it already
    [busy, setBusy] = useState(false);
  /** @param {string} what */
  const act = async (what) => {
    setBusy(true);
    try {
      changed(await REQUESTS[what](a.case, { comment: text || undefined }));
      write('');
      fail('');
      keep('');
      refresh();
    } catch (x) {
      fail(/** @type {Error} */ (x).message); // the text stays
      if (/** @type {import('./api.js').Refused} */ (x).isUnstored) keep(what);
    }
    setBusy(false);
  };
  if (!may('responder')) return <p class="quiet">{t('read_only')}</p>;
  if (a.closed_at && !a.closed_by) return null; // the quorum has closed it
  const first = unstored || (a.closed_at ? 'reopen' : a.state === 'open' ? 'ack' : 'comment');
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        act(first);
      }}
    >
      <Problem error={error} />
      <label for="note">{t('comment')}</label>
      <textarea
        id="note"
        rows={2}
        maxLength={500}
        required={first === 'comment'}
        placeholder={t('comment_hint')}
        value={text}
        onInput={(e) => write(e.currentTarget.value)}
      />
      <p>
        <button type="submit" class="main" disabled={busy}>
          {t(first === 'comment' ? 'send' : first)}
        </button>{' '}
        {first === 'ack' && a.monitor && (
          <>
            <button type="button" disabled={busy} title={t('ack_cause_hint')} onClick={() => act('ack_cause')}>
              {t('ack_cause')}
            </button>{' '}
          </>
        )}
        {!a.closed_at && first !== 'close' && (
          <button type="button" disabled={busy} onClick={() => act('close')}>
            {t(a.kind === 'changed' ? 'accept_value' : 'close')}
          </button>
        )}
      </p>
    </form>
  );
}

/** @param {{ a: Document }} props */
function Head({ a }) {
  const sign = a.closed_at ? 'up' : signOf(a),
    time = lastedOf(a, now.value);
  return (
    <>
      <p class="crumb">
        <span class="case big">{a.case}</span> <bdi>{summaryOf(a)}</bdi>
      </p>
      <h1>
        {a.monitor ? (
          <a href={`/monitors/${a.monitor.id}`}>
            <bdi>{a.monitor.name}</bdi>
          </a>
        ) : (
          <bdi>{a.probe?.name ?? a.objective?.name}</bdi>
        )}
      </h1>
      <p class={`verdict t-${sign}`}>
        <Mark state={sign} size={20} />
        <bdi>{a.closed_at ? t('over', { time }) : reasonOf(a)}</bdi>
      </p>
      <p class="lead">
        {a.closed_at ? t('was', { why: reasonOf(a) }) : t('lasts', { time })}{' '}
        {a.started_at && !a.objective && t('took', { time: duration(Date.parse(a.opened_at) - Date.parse(a.started_at)) })}
      </p>
      {a.kind === 'slow' && <SlowPhase a={a} />}
      {a.muted_until && !a.closed_at && (
        <p class="lead" role="status">
          {t('muted_until', { time: moment(a.muted_until, now.value) })}
        </p>
      )}
      {a.reaches_nobody && !a.closed_at && <p class="lead">{t('reaches_nobody')}</p>}
    </>
  );
}

/** @param {{ id: string }} props */
export function Alert({ id }) {
  const [version, count] = useState(0);
  const {
    value: a,
    replace,
    error,
  } = useAnswer(
    /** @returns {Promise<Document>} */ () => get(`/alerts/${encodeURIComponent(id)}?lang=${lang.value}`),
    [id, alerts.value, lang.value, version],
    POLL_MS,
  );
  if (!a)
    return (
      <>
        <h1>{error ? t('not_found') : t('loading')}</h1>
        <p>{error}</p>
      </>
    );
  return (
    <>
      <Head a={a} />
      <div class="split">
        <div>
          {a.monitor?.memo && <Runbook memo={a.monitor.memo} />}
          {a.observed?.body_excerpt && <Excerpt text={a.observed.body_excerpt} />}
          {a.objective && <Budget id={a.objective.id} />}
          <Actions a={a} changed={replace} />
          {a.monitor && !a.closed_at && <Tools a={a} changed={() => count(version + 1)} />}
        </div>
        <div>
          {a.monitor && a.monitor.type !== 'heartbeat' && <Graph monitor={a.monitor} start={a.started_at ?? a.opened_at} />}
          <Evidence a={a} />
          <Recipients a={a} />
          <section aria-labelledby="line">
            <h2 id="line">{t('timeline')}</h2>
            <Timeline a={a} />
          </section>
        </div>
      </div>
    </>
  );
}
