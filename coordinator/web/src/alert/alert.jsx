// SPDX-License-Identifier: MIT
// One alert, to which notifications link: first what is wrong and what to do about it, then its timeline and its evidence.
import { useState } from 'preact/hooks';
import { badgeOf, kindOf, signOf } from '../alerts.jsx';
import { useLive } from '../answer.js';
import { get, may, send } from '../api.js';
import { lang, t } from '../i18n.js';
import { withHosts } from '../marks.jsx';
import { Actions } from '../monitor/actions.jsx';
import { isNamed, organizationTitle } from '../organizations.js';
import { alerts, monitors, ready } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Callout } from '../ui/callout.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Budget } from './budget.jsx';
import { Evidence } from './evidence.jsx';
import { Graph } from './graph.jsx';
import { AlertSummary } from './summary.jsx';
import { Timeline } from './timeline.jsx';
import { useSeats } from '../one_seat/one_seat.js';
/** @import { Alert as Document } from '../types' */

/** @param {string} id */
async function load(id) {
  const name = encodeURIComponent(id);
  const [a, offers] = await Promise.all([get(`/alerts/${name}?lang=${lang.value}`), get(`/alerts/${name}/actions`)]);
  return { a, offers: offers.items };
}

/** @param {{ a: Document, isRemoved: boolean }} props */
function Title({ a, isRemoved }) {
  const name = <bdi>{a.monitor?.name ?? a.probe?.name ?? a.objective?.title ?? a.objective?.name}</bdi>;
  return a.monitor && !isRemoved ? <a href={`/monitors/${a.monitor.id}`}>{name}</a> : name;
}

/** @param {{ id: string }} props */
function Page({ id }) {
  const { value, replace, error } = useLive(() => load(id), [alerts.value, lang.value]);
  const [comment, setComment] = useState('');
  const monitor = value?.a.monitor,
    exists = monitors.value.some((m) => m.id === monitor?.id),
    isRemoved = Boolean(monitor) && ready.value && !exists,
    isLive = !value?.a.closed_at && exists;
  const live = useLive(async () => (isLive ? get(`/monitors/${monitor?.id}/explain?lang=${lang.value}`) : null), [isLive, lang.value]);
  useSeats(value?.a.quorum?.seats);
  if (!value)
    return (
      <>
        <PageHeader title={t(error ? 'not_found' : 'loading')} description={error} />
        {!error && <Loading rows={6} />}
      </>
    );
  const { a, offers } = value;
  /** @param {boolean} usedComment @param {Document} [changed] */
  const reload = async (usedComment, changed) => {
    if (usedComment) setComment('');
    if (changed) replace({ a: changed, offers });
    await load(id).then(replace, () => {}); // the next poll repeats it
  };
  const sendComment = async () => reload(true, await send('POST', `/alerts/${a.case}/comment`, { comment }));
  const target = monitor && monitor.type !== 'heartbeat' && withHosts(monitor.target, monitor.other_hosts?.length),
    about = [kindOf(a), isNamed(a.organization) && organizationTitle(a.organization), target];
  return (
    <div class="monitor">
      <PageHeader
        title={<Title {...{ a, isRemoved }} />}
        badge={
          <Badge large state={a.closed_at ? undefined : signOf(a)}>
            {a.closed_at ? t('closed') : badgeOf(a)}
          </Badge>
        }
        description={
          <>
            <span class="case">{a.case}</span> · <bdi>{about.filter(Boolean).join(' · ')}</bdi>
          </>
        }
        back={{ href: '/alerts', text: t('alerts') }}
      >
        <Actions
          offers={offers}
          monitor={monitor}
          alert={a}
          urgent
          comment={comment}
          onChange={(offer, changed) => reload(Boolean(offer.alert), changed)}
        />
      </PageHeader>
      <div class="stack">
        {isRemoved && <Callout>{t('monitor_removed')}</Callout>}
        <AlertSummary a={a} votes={live.value?.votes} regions={live.value?.regions} memo={monitor?.memo} />
        {!may('responder') && !a.closed_at && <p class="quiet">{t('read_only')}</p>}
        {monitor && exists && monitor.type !== 'heartbeat' && <Graph monitor={monitor} start={a.started_at ?? a.opened_at} />}
        <div class="panel-row alert-details">
          {a.objective && <Budget id={a.objective.id} />}
          <Timeline
            a={a}
            comment={comment}
            onInput={setComment}
            onSend={offers.some((o) => o.action === 'comment') ? sendComment : undefined}
          />
          <Evidence a={a} />
        </div>
      </div>
    </div>
  );
}

/** The key keeps the responses about one alert, and its comment, off the page of the next. @param {{ id: string }} props */
export const Alert = ({ id }) => <Page key={id} id={id} />;
