// SPDX-License-Identifier: MIT
// The table of what needs attention, and of alerts. Its rows can be acknowledged singly, or several at once.
import { Check } from 'lucide';
import { useState } from 'preact/hooks';
import { may, send } from '../api.js';
import { lang, moment, number, t, withLocalTimes } from '../i18n.js';
import { Age, Seats } from '../marks.jsx';
import { alerts, now, refresh, votes } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Icon } from '../ui/icon.jsx';
import { toast } from '../ui/messages.js';
import { Panel } from '../ui/panel.jsx';
import { plainReason } from '../one_seat/one_seat.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { Alert, AlertHead, Said } from '../types' */

/**
 * @typedef {object} Cells
 * @property {string} state Gives the badge its colour.
 * @property {string} label
 * @property {string} name
 * @property {string} href
 * @property {string} note
 * @property {string} reason
 * @property {string[]} [otherReasons] Of the other members of a cause.
 * @property {Said[]} [votes]
 * @property {string} [tally]
 * @property {string | null} [since]
 * @property {string} [lasted] Of a closed alert.
 * @property {string} [class]
 * @property {ComponentChildren} [members] Of a cause; they are shown below the other cells.
 * @property {boolean} [several] The row stands for several monitors, so it shows no case.
 *
 * @typedef {object} Entry
 * @property {string} id
 * @property {(AlertHead | Alert)[]} alerts The first one is shown, and all are acknowledged together.
 * @property {() => Cells} cells It is called only for rows that are shown.
 */

const ALERTS_MAX = 500; // of one request
const SEVERITIES = ['critical', 'unknown', 'warning'];

/** The lower, the worse. @param {AlertHead | Alert} a */
export const severityRank = (a) => SEVERITIES.indexOf(a.severity);
/** @param {AlertHead | Alert} a */
export const severityState = (a) => (a.severity === 'critical' ? 'down' : a.severity === 'unknown' ? 'undetermined' : 'degraded');
/** @param {AlertHead} a */
export const reasonText = (a) =>
  plainReason(a, (lang.value === 'ja' && a.ja) || a.display || a.text || '', votes.value.get(a.monitor ?? ''));

/** Whether only the customer has acknowledged A, and the reader is its provider. @param {AlertHead | Alert} a */
export const isSeen = (a) => a.state === 'acknowledged' && Boolean(a.seen_by_customer);
/** Whether A still needs the reader's acknowledgement. @param {AlertHead | Alert} a */
export const isOpen = (a) => a.state === 'open' || isSeen(a);

/** @param {{ alert?: AlertHead | Alert }} props */
export const Muted = ({ alert }) =>
  alert?.muted_until && alert.state !== 'closed' ? (
    <small>{t('attention_muted', { time: moment(alert.muted_until, now.peek()) })}</small>
  ) : null;

/** @param {Entry} entry */
export const isUnacknowledged = (entry) => entry.alerts.some(isOpen);

/** Acknowledges those of IDS that are still open. @param {Set<string>} ids */
async function acknowledgeOpen(ids) {
  const open = alerts.value.filter((a) => isOpen(a) && ids.has(a.id)).map((a) => a.id);
  let n = 0;
  try {
    for (let i = 0; i < open.length; i += ALERTS_MAX)
      n += (await send('POST', '/alerts/ack', { alerts: open.slice(i, i + ALERTS_MAX) })).acknowledged;
  } finally {
    await refresh();
  }
  return n;
}

/** A request is refused if one of its alerts has just closed, so it is repeated once without that alert. @param {Entry[]} entries */
async function acknowledge(entries) {
  const ids = new Set(entries.flatMap((entry) => entry.alerts.map((a) => a.id)));
  const nearby = document.activeElement?.closest('tr, section')?.querySelector('a');
  const n = await acknowledgeOpen(ids).catch((error) => (error.mistakes?.length ? acknowledgeOpen(ids) : Promise.reject(error)));
  nearby?.focus({ preventScroll: true }); // the button is gone
  toast(t('attention_ack_done', { n: number(n) }));
}

/** @param {{ entry: Entry, name: string }} props */
function Owner({ entry, name }) {
  const [alert] = entry.alerts;
  if (!alert) return null;
  if (alert.state === 'closed') return <span class="quiet">{t('closed')}</span>;
  if (!isUnacknowledged(entry)) {
    const by = alert.acknowledged_by;
    return (
      <span class="owner" title={t('acknowledged')}>
        <Icon of={Check} size={14} />
        {by && <span class="unseen">{t('acknowledged')}: </span>}
        <bdi>{by ? (alert.names?.[by] ?? by) : t('acknowledged')}</bdi>
      </span>
    );
  }
  if (!may('responder')) return <span class="unowned">{t('unowned')}</span>;
  return (
    <>
      <Button label={t('attention_ack_named', { name })} onClick={() => acknowledge([entry])}>
        {t('attention_ack_one')}
      </Button>
      <span class="unowned on-wall">{t('unowned')}</span>
    </>
  );
}

/** @param {{ entry: Entry, selectable: boolean, selected: boolean, toggle: () => void }} props */
function Row({ entry, selectable, selected, toggle }) {
  const c = entry.cells(),
    [alert] = entry.alerts;
  return (
    <tr class={c.class}>
      {selectable && (
        <td class="a-check">
          {isUnacknowledged(entry) && (
            <input type="checkbox" aria-label={t('attention_ack_select', { name: c.name })} checked={selected} onChange={toggle} />
          )}
        </td>
      )}
      <td class="a-state">
        <Badge state={c.state}>{c.label}</Badge>
      </td>
      <th scope="row">
        <a href={c.href}>
          <bdi>{c.name}</bdi>
        </a>
        <small>
          <bdi>{c.note}</bdi>
        </small>
      </th>
      <td class="a-reason">
        <bdi>{withLocalTimes(c.reason, now.peek())}</bdi>
        {c.otherReasons?.map((reason) => (
          <div key={reason}>
            <bdi>{withLocalTimes(reason, now.peek())}</bdi>
          </div>
        ))}
        {(c.tally || Boolean(c.votes?.length)) && (
          <small>
            <Seats votes={c.votes ?? []} /> <bdi>{c.tally}</bdi>
          </small>
        )}
        {!c.several && <Muted alert={alert} />}
      </td>
      <td class="a-time">
        {c.lasted ?? (c.since && <Age at={c.since} />)}
        {alert && !c.several && (
          <a class="case" href={`/alerts/${alert.case}`}>
            {alert.case}
          </a>
        )}
      </td>
      <td class="a-owner">
        <Owner entry={entry} name={c.name} />
        {!c.several && entry.alerts.some(isSeen) && <small>{t('attention_seen')}</small>}
      </td>
      {c.members && <td class="a-members">{c.members}</td>}
    </tr>
  );
}

/**
 * Shows the first LIMIT of ENTRIES; the button for all covers the others too. CHILDREN follow the table.
 * @param {{ id: string, title: ComponentChildren, tone?: 'down', entries: Entry[], limit: number, children?: ComponentChildren }} props
 */
export function AlertTable({ id, title, tone, entries, limit, children }) {
  const [selection, setSelection] = useState(/** @type {Set<string>} */ (new Set()));
  const pending = may('responder') ? entries.filter(isUnacknowledged) : [],
    selected = pending.filter((entry) => selection.has(entry.id)),
    selectable = may('responder') && entries.length > 1,
    targets = selected.length ? selected : pending;
  /** @param {Entry} entry */
  const toggle = (entry) =>
    setSelection(new Set(selection.has(entry.id) ? selected.map((x) => x.id).filter((x) => x !== entry.id) : [...selection, entry.id]));
  const button = (selected.length > 0 || pending.length > 1) && (
    <Button primary icon={Check} onClick={() => acknowledge(targets).then(() => setSelection(new Set()))}>
      {t(selected.length ? 'attention_ack_selected' : 'attention_ack_all', { n: number(targets.length) })}
    </Button>
  );
  return (
    <Panel flush class="alert-table" {...{ id, title, tone }} actions={button}>
      <table class="problems" aria-labelledby={id}>
        <thead class="unseen">
          <tr>
            {[...(selectable ? ['attention_ack_selection'] : []), 'state', 'monitor', 'why', 'since', 'attention_ack_owner'].map((key) => (
              <th key={key} scope="col">
                {t(key)}
              </th>
            ))}
            <th scope="col">{t('attention_cause_members')}</th>
          </tr>
        </thead>
        <tbody>
          {entries.slice(0, limit).map((entry) => (
            <Row key={entry.id} {...{ entry, selectable }} selected={selection.has(entry.id)} toggle={() => toggle(entry)} />
          ))}
        </tbody>
      </table>
      {children && <p class="a-more">{children}</p>}
    </Panel>
  );
}
