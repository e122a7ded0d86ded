// SPDX-License-Identifier: MIT
// Routes of organizations: which alerts go to whom, and when. Beside a route that is being written stands who would be told by it.
// The channels themselves, and rotas, are made with the command line, because they need secrets.
import { useEffect, useState } from 'preact/hooks';
import { useAnswer } from './answer.js';
import { get, may, send } from './api.js';
import { Choices, Field, Form, Problem, useRefusal } from './form.jsx';
import { milliseconds } from './history.js';
import { afterWords, duration, has, t, weekday } from './i18n.js';
import { Told } from './monitor.jsx';
import { Do, Table } from './parts.jsx';
import { TakeOvers } from './rotas.jsx';
import { monitors } from './store.js';
import { listOf } from './targets.js';
/** @import { Group, Receivers, Route, RouteStep, Telling } from './types' */

const KINDS = [
  'down',
  'slow',
  'certificate',
  'loss',
  'value',
  'addresses',
  'failures',
  'regional',
  'undetermined',
  'flapping',
  'probe',
  'objective',
  'forecast',
];
const DAYS = ['day', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'];
const AFTER = ['0s', '1m', '5m', '10m', '30m', '1h'];

/** @param {string} kind */
const kindWords = (kind) => (has(`k_${kind}`) ? t(`k_${kind}`) : kind);
/** Days that have no name here, such as last-friday, stay as they were written. @param {string} day */
const dayWords = (day) => (day === 'day' ? t('daily') : DAYS.includes(day) ? weekday(DAYS.indexOf(day)) : day);
/** @param {string} after */
const later = (after) => afterWords(milliseconds(after, 0));

/** Which alerts R is for. @param {Route} r */
const aboutWords = (r) =>
  [
    r.default && t('rest'),
    ...(r.severities ?? []).map((s) => t(s)),
    ...(r.kinds ?? []).map(kindWords),
    ...(r.reasons ?? []),
    ...(r.services ?? []),
    ...Object.entries(r.labels ?? {}).map(([name, value]) => `${name}=${value}`),
    r.every?.length && `${r.every.map(dayWords).join(', ')} ${r.at} + ${duration(milliseconds(r.for ?? '', 0))}`,
  ]
    .filter(Boolean)
    .join(' · ') || t('every_alert');

/** @param {Route} r */
const toWords = (r) =>
  [{ to: r.to, after: r.after ?? '0s' }, ...(r.then ?? [])]
    .map((step, i) => (i || milliseconds(step.after, 0) ? `${later(step.after)}: ` : '') + step.to.join(', '))
    .join(' · ');

/** LIST with ITEMS in the place of the one AT it; behind the last one, they are added. @template T @param {T[]} list @param {number} at @param {T[]} items */
const replace = (list, at, ...items) => [...list.slice(0, at), ...items, ...list.slice(at + 1)];
/** A label without a value stays one, so that the coordinator can say what is wrong with it. @param {string} text */
const pairsOf = (text) =>
  Object.fromEntries(
    listOf(text).map((x) => {
      const [name, ...value] = x.split('=');
      return [name, value.length ? value.join('=') : null];
    }),
  );

/** VALUE as soon as it has not changed for a moment. @template T @param {T} value */
function useCalm(value) {
  const [calm, set] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => set(value), 300);
    return () => clearTimeout(timer);
  }, [JSON.stringify(value)]);
  return calm;
}

/** Who would be told of an outage of one monitor if the organization had RECEIVERS. @param {{ receivers: Receivers }} props */
function Rehearsal({ receivers }) {
  const own = monitors.value.filter((m) => m.organization === receivers.organization);
  const [name, choose] = useState(own[0]?.name ?? ''),
    [severity, grade] = useState('critical'),
    [reason, setReason] = useState('');
  const id = own.find((m) => m.name === name)?.id,
    calm = useCalm(receivers),
    query = useCalm(`severity=${severity}${reason && `&reason=${encodeURIComponent(reason)}`}`);
  const { value, error } = useAnswer(
    /** @returns {Promise<Telling | null>} */
    async () => (id ? send('POST', `/monitors/${id}/receivers?${query}`, bodyOf(calm)) : null),
    [id, query, calm],
  );
  return (
    <section class="beside" aria-labelledby="told">
      <h2 id="told">{t('who_is_told')}</h2>
      <Field
        label={t('monitor')}
        value={name}
        write={choose}
        list={own
          .filter((m) => m.name.includes(name))
          .slice(0, 50)
          .map((m) => m.name)}
      />
      <Field
        label={t('severity')}
        options={['critical', 'warning', 'unknown'].map((x) => ({ value: x, text: t(x) }))}
        value={severity}
        write={grade}
      />
      {receivers.routes.some((r) => r.reasons?.length) && (
        <Field label={t('route_reason')} hint="dns.timeout" value={reason} write={setReason} />
      )}
      {error || !id ? <p class="quiet">{t('not_yet')}</p> : value && <Told told={value} />}
    </section>
  );
}

/** What the API takes. @param {Receivers} r */
const bodyOf = ({ channels, groups, routes, rotas, revision }) => ({ channels, groups, routes, rotas, revision });

/**
 * @typedef {{ receivers: Receivers, save: (changed: Partial<Receivers>) => Promise<void>, at: number, close: () => void }} Place AT: which route or
 *   group of RECEIVERS is written; behind the last one: a new one
 */

/** @param {Receivers} r @param {boolean} rotas */
const names = (r, rotas) => [...r.channels, ...r.groups, ...(rotas ? r.rotas : [])].map(({ name }) => ({ value: name, text: name }));

/**
 * The form of one item, and who would be told by it. FIELDS gets a function that says what is wrong with a field.
 * @param {{ list: 'routes' | 'groups', place: Place, item: Route | Group, fields: (say: (field: string) => string | undefined) => import('preact').ComponentChildren }} props
 */
function Writer({ list, place: { receivers, save, at, close }, item, fields }) {
  const refusal = useRefusal();
  const changed = { ...receivers, [list]: replace(receivers[list], at, item) };
  return (
    <div class="split">
      <Form refusal={refusal} submit={() => save(changed).then(close, refusal.fail)}>
        {fields((field) => refusal.say(`${list}[${at}].${field}`))}
        <button type="submit" class="main">
          {t('save')}
        </button>{' '}
        <button type="button" onClick={close}>
          {t('cancel')}
        </button>
      </Form>
      <Rehearsal receivers={changed} />
    </div>
  );
}

/** @param {{ place: Place }} props */
function RouteForm({ place }) {
  const { receivers, at } = place;
  const [r, write] = useState(/** @type {Route} */ (receivers.routes[at] ?? { name: '', to: [] })),
    [labels, tag] = useState(
      Object.entries(r.labels ?? {})
        .map((pair) => pair.join('='))
        .join(', '),
    ),
    [reasons, setReasons] = useState((r.reasons ?? []).join(', ')),
    [services, serve] = useState((r.services ?? []).join(', '));
  /** @param {Partial<Route>} changes */
  const set = (changes) => write({ ...r, ...changes });
  /** @type {(name: 'severities' | 'kinds' | 'every') => { chosen: string[], write: (chosen: string[]) => void }} */
  const choice = (name) => ({ chosen: r[name] ?? [], write: (chosen) => set({ [name]: chosen }) });
  /** @type {(name: 'at' | 'for' | 'zone') => { value: string, write: (value: string) => void }} */
  const text = (name) => ({ value: r[name] ?? '', write: (value) => set({ [name]: value || undefined }) });
  const steps = [{ to: r.to, after: r.after ?? '0s' }, ...(r.then ?? [])];
  /** @param {RouteStep[]} all */
  const setSteps = ([first, ...then]) => set({ ...first, then });
  const always = ['recoveries', 'reminders'].filter((x) => r[/** @type {'reminders'} */ (x)] !== false);
  return (
    <Writer
      list="routes"
      place={place}
      item={r}
      fields={(say) => (
        <>
          <Field label={t('f_name')} required value={r.name} write={(name) => set({ name })} error={say('name')} />
          {steps.map((step, i) => {
            const path = i ? `then[${i - 1}].` : '';
            /** @param {Partial<RouteStep>} changes */
            const change = (changes) => setSteps(replace(steps, i, { ...step, ...changes }));
            return (
              <div key={i} class="step">
                <Choices
                  label={t(i ? 'then_to' : 'goes_to')}
                  options={names(receivers, true)}
                  chosen={step.to}
                  write={(to) => change({ to })}
                  error={say(`${path}to`)}
                />
                <Field
                  label={t('f_when')}
                  options={[...new Set([...AFTER.slice(i ? 1 : 0), step.after])].map((value) => ({ value, text: later(value) }))}
                  value={step.after}
                  write={(after) => change({ after })}
                  error={say(`${path}after`)}
                />
                {i > 0 && (
                  <button type="button" onClick={() => setSteps(replace(steps, i))}>
                    {t('remove')}
                  </button>
                )}
              </div>
            );
          })}
          <button type="button" onClick={() => setSteps([...steps, { to: [], after: '10m' }])}>
            {t('more_steps')}
          </button>
          <h3>{t('only_these')}</h3>
          <Choices
            label={t('severity')}
            options={['critical', 'warning', 'unknown'].map((value) => ({ value, text: t(value) }))}
            {...choice('severities')}
            error={say('severities')}
          />
          <Choices
            label={t('kind')}
            options={KINDS.map((value) => ({ value, text: kindWords(value) }))}
            {...choice('kinds')}
            error={say('kinds')}
          />
          <Field
            label={t('route_reasons')}
            hint="dns.*, tls.expired"
            value={reasons}
            write={(value) => {
              setReasons(value);
              set({ reasons: listOf(value) });
            }}
            error={say('reasons')}
          />
          <Field
            label={t('services')}
            hint={t('commas')}
            value={services}
            write={(value) => {
              serve(value);
              set({ services: listOf(value) });
            }}
            error={say('services')}
          />
          <Field
            label={t('labels')}
            hint="tier=gold, site=tokyo"
            value={labels}
            write={(value) => {
              tag(value);
              set({ labels: /** @type {Record<string, string>} */ (pairsOf(value)) });
            }}
            error={say('labels')}
          />
          <Choices
            label={t('days')}
            options={[...new Set([...DAYS, ...(r.every ?? [])])].map((value) => ({ value, text: dayWords(value) }))}
            {...choice('every')}
            error={say('every')}
          />
          {Boolean(r.every?.length) && (
            <>
              <Field label={t('from')} type="time" {...text('at')} error={say('at')} />
              <Field label={t('f_for')} hint="14h, 30m" {...text('for')} error={say('for')} />
              <Field label={t('zone')} hint={t('route_zone_hint')} {...text('zone')} error={say('zone')} />
            </>
          )}
          <Choices
            label={t('or')}
            options={[{ value: 'default', text: t('rest') }]}
            chosen={r.default ? ['default'] : []}
            write={(chosen) => set({ default: chosen.length > 0 })}
            error={say('default')}
          />
          <Choices
            label={t('also')}
            options={['recoveries', 'reminders'].map((value) => ({ value, text: t(value) }))}
            chosen={always}
            write={(chosen) => set({ recoveries: chosen.includes('recoveries'), reminders: chosen.includes('reminders') })}
          />
        </>
      )}
    />
  );
}

/** @param {{ place: Place }} props */
function GroupForm({ place }) {
  const { receivers, at } = place;
  const [g, write] = useState(/** @type {Group} */ (receivers.groups[at] ?? { name: '', members: [] }));
  return (
    <Writer
      list="groups"
      place={place}
      item={g}
      fields={(say) => (
        <>
          <Field label={t('f_name')} required value={g.name} write={(name) => write({ ...g, name })} error={say('name')} />
          <Choices
            label={t('members')}
            options={names(receivers, false).filter((x) => x.value !== receivers.groups[at]?.name)}
            chosen={g.members}
            write={(members) => write({ ...g, members })}
            error={say('members')}
          />
        </>
      )}
    />
  );
}

/** Whom the alerts of one organization reach. @param {{ receivers: Receivers, again: () => void }} props */
function Own({ receivers, again }) {
  const [open, show] = useState(/** @type {{ list: 'routes' | 'groups', at: number } | null} */ (null)),
    { routes, groups, organization } = receivers;
  const save = (/** @type {Partial<Receivers>} */ changed) =>
    send('PUT', `/receivers/${encodeURIComponent(organization)}`, bodyOf({ ...receivers, ...changed })).then(again);
  /** @param {number} i @param {number} by */
  const move = (i, by) => save({ routes: replace(replace(routes, i, routes[i + by]), i + by, routes[i]) });
  /** @param {'routes' | 'groups'} list @param {number} at */
  const edit = (list, at) => (
    <button type="button" onClick={() => show({ list, at })}>
      {t('edit')}
    </button>
  );
  const place = open && { receivers, save, at: open.at, close: () => show(null) },
    key = open && `${open.list}${open.at}`;
  return (
    <>
      {routes.length === 0 && <p class="quiet">{t('no_routes')}</p>}
      {routes.length > 0 && (
        <Table
          items={routes.map((r, i) => ({ r, i }))}
          heads={['route', 'alerts', 'goes_to']}
          id={({ r }) => r.name}
          row={({ r, i }) => [
            r.name,
            aboutWords(r),
            toWords(r),
            may('editor') && (
              <>
                {edit('routes', i)} {i > 0 && <Do text="↑" name={t('move_up', { name: r.name })} act={() => move(i, -1)} />}
                {i < routes.length - 1 && <Do text="↓" name={t('move_down', { name: r.name })} act={() => move(i, 1)} />}
                <Do sure text={t('remove')} act={() => save({ routes: replace(routes, i) })} />
              </>
            ),
          ]}
        />
      )}
      {groups.length > 0 && (
        <Table
          items={groups.map((g, i) => ({ g, i }))}
          heads={['group', 'members']}
          id={({ g }) => g.name}
          row={({ g, i }) => [
            g.name,
            g.members.join(', '),
            may('editor') && (
              <>
                {edit('groups', i)} <Do sure text={t('remove')} act={() => save({ groups: replace(groups, i) })} />
              </>
            ),
          ]}
        />
      )}
      <TakeOvers receivers={receivers} again={again} />
      {may('editor') && !open && (
        <p class="tools">
          <button type="button" onClick={() => show({ list: 'routes', at: routes.length })}>
            {t('new_route')}
          </button>
          <button type="button" onClick={() => show({ list: 'groups', at: groups.length })}>
            {t('new_group')}
          </button>
        </p>
      )}
      {place && (open.list === 'routes' ? <RouteForm key={key} place={place} /> : <GroupForm key={key} place={place} />)}
    </>
  );
}

export function Routes() {
  const [version, count] = useState(0),
    [chosen, choose] = useState('');
  const { value, error } = useAnswer(/** @returns {Promise<{ items: Receivers[] }>} */ () => get('/receivers'), [version]);
  const all = value?.items.filter((r) => r.channels.length > 0) ?? [],
    receivers = all.find((r) => r.organization === chosen) ?? all[0];
  return (
    <section aria-labelledby="ways">
      <h1 id="ways">{t('s_ways')}</h1>
      <Problem error={error} />
      {value && !receivers && <p class="quiet">{t('no_channels')}</p>}
      {all.length > 1 && (
        <Field
          label={t('organization')}
          options={all.map((r) => ({ value: r.organization, text: r.organization }))}
          value={receivers.organization}
          write={choose}
        />
      )}
      {receivers && <Own key={receivers.organization} receivers={receivers} again={() => count(version + 1)} />}
    </section>
  );
}
