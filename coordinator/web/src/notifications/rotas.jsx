// SPDX-License-Identifier: MIT
// On-call schedules: four weeks of each as a calendar, overrides, and the link for calendar programs.
import { CalendarClock } from 'lucide';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useLive } from '../answer.js';
import { get, may, present, send } from '../api.js';
import { Copy } from '../ui/copy.jsx';
import { useDraft } from '../draft/draft.js';
import { EditorFrame } from '../draft/frame.jsx';
import { Problem } from '../forms/form.jsx';
import { identifierOf } from '../forms/identifier.js';
import { SchemaForm } from '../forms/schema_form.jsx';
import { browserZone, inZone } from '../forms/time_zones.js';
import { lang, t } from '../i18n.js';
import { InvitationLink } from '../people/invitations.jsx';
import { Do, Table } from '../ui/parts.jsx';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Empty } from '../ui/empty.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Panel } from '../ui/panel.jsx';
import { confirmChange, unlessDeclined } from './consequences.jsx';
import { recipientWords } from './contacts.js';
import { change, takenNames } from './document.js';
import { Actions, Create, OrganizationChoice, WithReceivers, editedList, useStatus } from './receivers.jsx';
import { RotaEditor } from './rota_editor.jsx';
import { organizationTitle } from '../organizations.js';
/** @import { Props } from './receivers.jsx' */
/** @import { Receivers, RotaState, Shift } from './types' */

/** @param {Date | string} at @param {Intl.DateTimeFormatOptions} options */
const format = (at, options) => new Date(at).toLocaleString(lang.value === 'ja' ? 'ja-JP' : 'en-GB', options);
/** @param {string} at */
const when = (at) => format(at, { dateStyle: 'medium', timeStyle: 'short' });

/** The local midnight N days after the Monday of this week. @param {number} n */
function midnight(n) {
  const today = new Date(present());
  return new Date(today.getFullYear(), today.getMonth(), today.getDate() - ((today.getDay() + 6) % 7) + n);
}

/** PICK gets the day that was chosen. @param {{ rota: RotaState, words: (name: string) => string, pick?: (from: Date, to: Date) => void }} props */
function Calendar({ rota, words, pick }) {
  const now = present();
  /** @param {number} n */
  const cell = (n) => {
    const from = midnight(n),
      to = midnight(n + 1),
      Day = pick && +to > now ? 'button' : 'div';
    return (
      <td key={n} class={+to > now ? undefined : 'past'} aria-current={+from <= now && now < +to ? 'date' : undefined}>
        <Day class="day" {...(Day === 'button' && { type: 'button', onClick: () => pick?.(from, to) })}>
          <b>{format(from, n === 0 || from.getDate() === 1 ? { month: 'short', day: 'numeric' } : { day: 'numeric' })}</b>
          {(rota.shifts ?? [])
            .filter((s) => Date.parse(s.from) < +to && Date.parse(s.to) > +from)
            .map((s) => (
              <span key={s.from} class={`shift member-${rota.members.indexOf(s.who) % 4}`}>
                {Date.parse(s.from) > +from && <small>{format(s.from, { timeStyle: 'short' })} </small>}
                <bdi>{words(s.who)}</bdi>
              </span>
            ))}
        </Day>
      </td>
    );
  };
  const week = [0, 1, 2, 3, 4, 5, 6];
  return (
    <table class="calendar">
      <caption>{t('rota_zone', { zone: browserZone() })}</caption>
      <thead>
        <tr>
          {week.map((n) => (
            <th key={n}>{format(midnight(n), { weekday: 'short' })}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {[0, 7, 14, 21].map((monday) => (
          <tr key={monday}>{week.map((n) => cell(monday + n))}</tr>
        ))}
      </tbody>
    </table>
  );
}

/** @param {{ id: string, organization: string, period: Partial<Shift>, close: () => void, reload: () => Promise<void> }} props */
function Override({ id, organization, period, close, reload }) {
  const draft = useDraft({
    key: `rotas/${id}/exceptions`,
    first: period,
    schema: 'take_over',
    store: (override) => send('POST', `/rotas/${id}/exceptions`, /** @type {Shift} */ (override)),
    saved: () => reload().then(close),
  });
  const { value, write, refusal } = draft,
    box = useRef(/** @type {HTMLDivElement | null} */ (null));
  useLayoutEffect(() => box.current?.focus(), []);
  return (
    <div ref={box} tabIndex={-1} class="override">
      <EditorFrame draft={draft} back={close}>
        <SchemaForm schema="take_over" {...{ value, write, refusal, organization }} omit={['for']} />
      </EditorFrame>
    </div>
  );
}

/** Who is on call, and the next handover in the schedule's time zone. @param {Receivers} r @param {RotaState} rota */
function shiftWords(r, { on_call, next, zone }) {
  const values = { who: recipientWords(r, on_call.who), next: recipientWords(r, next.who), until: inZone(on_call.to, zone), zone };
  return t(on_call.who === next.who ? 'rota_always' : 'rota_now', values);
}

/** Warns that the schedule NAME has no effect, and offers a route to it. @param {Props & { name: string }} props */
function Unused({ receivers, reload, name }) {
  /** @param {Receivers} latest */
  const addRoute = async (latest) => {
    const route = { name: identifierOf(name, { taken: takenNames(latest, 'routes') }), to: [name] };
    const changed = { ...latest, routes: [...latest.routes, { ...route, title: latest.rotas.find((x) => x.name === name)?.title }] };
    await confirmChange(changed);
    return changed;
  };
  return (
    <Callout tone="degraded">
      <p>{t('rota_unused')}</p>
      {may('editor') && (
        <Button onClick={() => change(receivers.organization, addRoute).then(reload, unlessDeclined)}>{t('rota_use')}</Button>
      )}
    </Callout>
  );
}

/** The schedules of one organization in short. UNUSED are the names that no route leads to. @param {Props & { unused: string[] }} props */
export function OnCallNow({ receivers, reload, unused }) {
  const all = useLive(() => get('/rotas'), [receivers]).value?.items ?? [],
    rotas = all.filter((rota) => rota.organization === receivers.organization);
  return rotas.length === 0 ? null : (
    <Panel title={t('rota_everybody')}>
      {rotas.map((rota) => (
        <div key={rota.name} class="on-call">
          <a href={`/settings/on-call?org=${encodeURIComponent(receivers.organization)}`}>
            <bdi>{rota.title ?? rota.name}</bdi>
          </a>
          <p>{shiftWords(receivers, rota)}</p>
          {unused.includes(rota.name) && <Unused {...{ receivers, reload }} name={rota.name} />}
        </div>
      ))}
    </Panel>
  );
}

/** @param {Props & { name: string, isUnused?: boolean }} props */
function Schedule({ receivers, name, reload, isUnused }) {
  const id = encodeURIComponent(`${receivers.organization}/${name}`);
  const { value: rota, error } = useLive(
    /** @returns {Promise<RotaState>} */
    () => get(`/rotas/${id}?limit=500&from=${midnight(0).toISOString()}&to=${midnight(28).toISOString()}`),
    [receivers],
  );
  const [period, propose] = useState(/** @type {Partial<Shift> | null} */ (null)),
    [feed, showFeed] = useState('');
  // A cancelled override ends at the coordinator's present, which present() may not have reached yet.
  const [cancelled, setCancelled] = useState(/** @type {string[]} */ ([]));
  /** @param {string} exception */
  const cancel = async (exception) => {
    await send('DELETE', `/rotas/${id}/exceptions/${exception}`);
    setCancelled((before) => [...before, exception]);
    return reload();
  };
  if (!rota) return <Problem error={error} />;
  const words = (/** @type {string} */ who) => recipientWords(receivers, who);
  const overrides = (rota.exceptions ?? []).filter((e) => e.id && !cancelled.includes(e.id) && Date.parse(e.to) > present());
  /** @param {Date} from @param {Date} to */
  const pick = (from, to) => propose({ from: +from > present() ? from.toISOString() : undefined, to: to.toISOString() });
  const actions = (
    <Actions {...{ receivers, name, reload }} list="rotas">
      {may('responder') && <Button onClick={() => propose({ to: rota.on_call.to })}>{t('rota_override')}</Button>}
      {may('editor') && (
        <Do sure subject={words(name)} text={t('rota_feed')} act={() => send('POST', `/rotas/${id}/feed`).then((r) => showFeed(r.url))} />
      )}
    </Actions>
  );
  return (
    <Panel class="schedule" title={<bdi>{words(name)}</bdi>} actions={actions}>
      <Problem error={error} />
      <p>{shiftWords(receivers, rota)}</p>
      {isUnused && <Unused {...{ receivers, reload, name }} />}
      {feed && (
        <div role="status">
          <p>{t('rota_feed_once')}</p>
          <Copy text={feed} />
        </div>
      )}
      {period && (
        <Override
          key={JSON.stringify(period)}
          {...{ id, period, reload }}
          organization={receivers.organization}
          close={() => propose(null)}
        />
      )}
      <Calendar rota={rota} words={words} pick={may('responder') ? pick : undefined} />
      {overrides.length > 0 && (
        <Table
          items={overrides}
          heads={['l_take_over.who', 'from', 'until']}
          id={(e) => e.id ?? ''}
          row={(e) => [
            words(e.who),
            when(e.from),
            when(e.to),
            may('responder') && <Do sure text={t('rota_cancel_override')} act={() => cancel(e.id ?? '')} />,
          ]}
        />
      )}
    </Panel>
  );
}

/** Who is on call in all organizations at once. @param {{ all: Receivers[] }} props */
function Everybody({ all }) {
  const rotas = useLive(() => get('/rotas'), [all]).value?.items ?? [];
  /** @param {RotaState} rota */
  const shift = (rota) => shiftWords(all.find((r) => r.organization === rota.organization) ?? all[0], rota);
  return rotas.length < 2 ? null : (
    <Table
      items={rotas}
      heads={['f_name', 'rota_everybody']}
      id={(r) => `${r.organization}/${r.name}`}
      row={(r) => [all.length > 1 ? `${organizationTitle(r.organization)}/${r.title ?? r.name}` : (r.title ?? r.name), shift(r)]}
    />
  );
}

/** @param {Props & { all: Receivers[] }} props */
function Schedules({ receivers, reload, all }) {
  const unused = useStatus(receivers).value?.unused;
  return (
    <>
      <PageHeader title={t('rota_title')}>
        <Create primary list="rotas" text={t('rota_new')} />
      </PageHeader>
      <Everybody all={all} />
      <OrganizationChoice {...{ receivers, all }} />
      {receivers.rotas.length === 0 && <Empty icon={CalendarClock} text={t('rota_none')} />}
      {receivers.rotas.map(({ name }) => (
        <Schedule key={`${receivers.organization}/${name}`} {...{ receivers, name, reload }} isUnused={unused?.includes(name)} />
      ))}
    </>
  );
}

export function OnCall() {
  const editing = editedList();
  return (
    <WithReceivers>
      {(receivers, reload, all) =>
        editing ? (
          <RotaEditor {...{ receivers, reload }} />
        ) : (
          <>
            <Schedules {...{ receivers, reload, all }} />
            <InvitationLink />
          </>
        )
      }
    </WithReceivers>
  );
}
