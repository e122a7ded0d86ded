// SPDX-License-Identifier: MIT
// A route as sentences: which alerts go to whom, and who is next if nobody acknowledges them. The sentences are also its form.
import { ArrowUp, Plus, Trash, X } from 'lucide';
import { useCallback, useEffect } from 'preact/hooks';
import { may } from '../api.js';
import { EditorFrame } from '../draft/frame.jsx';
import { Control } from '../forms/controls.jsx';
import { namesOf } from '../forms/identifier.js';
import { Picker } from '../forms/picker.jsx';
import { findChoices } from '../forms/references.js';
import { Fold } from '../forms/schema_form.jsx';
import { DURATION } from '../forms/schemas.js';
import { fold } from '../forms/search.js';
import { Matched, matching, selectorOfRoute } from '../forms/selector.jsx';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Field } from '../ui/field.jsx';
import { Menu } from '../ui/menu.jsx';
import { toast } from '../ui/messages.js';
import { Panel } from '../ui/panel.jsx';
import { recipientWords } from './contacts.js';
import { change, takenNames, withSteps } from './document.js';
import { useItem } from './item_editor.jsx';
import { remove } from './receivers.jsx';
import { OptionForm, OptionSummary, durationWords } from './route_options.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { Item } from './item_editor.jsx' */
/** @import { Props } from './receivers.jsx' */
/** @import { List, Route } from './types' */

/** Opens the dialog for a new item of LIST that is called TEXT. @typedef {(list: List, text: string, created: (name: string) => void) => void} Create */

/** @type {[List, string][]} */
const CREATED = [
  ['rotas', 'route_new_rota'],
  ['people', 'route_new_person'],
  ['channels', 'route_new_channel'],
];
const RECIPIENTS = { type: 'array', 'x-refers-to': 'recipient' };
const FIRST_DELAY = '10m';

/** The text KEY with PARTS in the places of its values, so that each language has its own word order. @param {{ of: string, parts: Record<string, ComponentChildren>, children?: ComponentChildren }} props */
function Sentence({ of, parts, children }) {
  const pieces = t(of, Object.fromEntries(Object.keys(parts).map((name) => [name, `\n${name}\n`]))).split('\n');
  return (
    <div class="sentence">
      {pieces.map((piece, i) => (i % 2 ? parts[piece] : piece.trim() && <span key={piece}>{piece.trim()}</span>))}
      {children}
    </div>
  );
}

/** A newline cannot be typed, so it marks the names of stored services, which may contain "=" as labels do. */
const SERVICE = '\n';

/** @param {Route} route */
const scopeOf = (route) => [
  ...(route.services ?? []).map((name) => SERVICE + name),
  ...Object.entries(route.labels ?? {}).map((x) => x.join('=')),
];

/** Services and labels in one picker. @param {{ route: Route, write: (route: Route) => void, organization: string, error?: string }} props */
function Scope({ route, write, organization, error }) {
  const search = useCallback(
    async (/** @type {string} */ text) => {
      const [services, labels] = await Promise.all(['service', 'label'].map((kind) => findChoices(kind, { organization, search: text })));
      const items = [
        ...services.items.map((o) => ({ ...o, value: SERVICE + o.value, note: t('route_service') })),
        ...labels.items.map((o) => ({ ...o, note: t('route_label') })),
      ];
      return { items, more: services.more || labels.more };
    },
    [organization],
  );
  const value = scopeOf(route),
    isLabel = (/** @type {string} */ x) => !x.startsWith(SERVICE) && x.indexOf('=') > 0;
  /** @param {string | string[] | undefined} chosen */
  const choose = (chosen) => {
    const all = [chosen ?? []].flat(),
      stored = new Map(Object.entries(route.labels ?? {}).map((pair) => [pair.join('='), pair]));
    const labels = Object.fromEntries(all.filter(isLabel).map((x) => stored.get(x) ?? x.split(/\s*=\s*(.*)/s, 2)));
    write({ ...route, labels, services: all.filter((x) => !isLabel(x)).map((x) => x.replace(SERVICE, '')) });
  };
  // A route cannot name a monitor, and would take its name for that of a service.
  const explain = (/** @type {string} */ text) => {
    const all = matching({ organizations: route.organizations }, organization),
      monitor = all.find((m) => fold(m.name) === fold(text));
    if (!monitor || all.some((m) => m.service === text)) return '';
    const ways = scopeOf({ ...route, services: monitor.service ? [monitor.service] : [], labels: monitor.labels });
    return t(ways.length ? 'route_monitor_by' : 'route_monitor_bare', {
      name: monitor.name,
      ways: ways.map((x) => x.replace(SERVICE, '')).join(', '),
    });
  };
  const label = t('route_monitors');
  return (
    <Field {...{ label, error }} value={String(value)}>
      {(attributes) => (
        <Picker
          multiple
          {...{ label, attributes, search, value, explain }}
          write={choose}
          nameOf={(x) => x.replace(SERVICE, '')}
          creates={(text) => !explain(text)}
          placeholder={t('route_all_monitors')}
        />
      )}
    </Field>
  );
}

/** @param {{ item: Item, organization: string, create: Create }} props */
function EditedSentences({ item: { draft, at }, organization, create }) {
  const route = /** @type {Route} */ (draft.value),
    steps = route.then ?? [],
    { write, refusal } = draft;
  /** @param {string} label @param {string} path @param {string[] | undefined} value @param {(to: string[]) => void} set */
  const recipients = (label, path, value, set) => (
    <Control
      required
      {...{ label, value, organization }}
      schema={RECIPIENTS}
      write={(to) => set(/** @type {string[]} */ (to ?? []))}
      error={refusal.say(`${at}.${path}`)}
      actions={(text) =>
        CREATED.map(([list, key]) => ({ text: t(key), onSelect: () => create(list, text, (name) => set([...(value ?? []), name])) }))
      }
    />
  );
  const to = recipients(t('l_routes.to'), 'to', route.to, (to) => write({ ...route, to }));
  const monitors = <Scope {...{ route, write, organization }} error={refusal.say(`${at}.services`) || refusal.say(`${at}.labels`)} />;
  if (route.silent) return <Sentence of="route_silent" parts={{ monitors }} />;
  return (
    <>
      <Sentence of={route.default && scopeOf(route).length === 0 ? 'route_rest' : 'route_first'} parts={{ monitors, to }} />
      {steps.map((step, i) => {
        const set = (/** @type {Partial<typeof step>} */ changed) => write(withSteps(route, steps.with(i, { ...step, ...changed })));
        const after = (
          <Control
            required
            label={t('route_delay', { n: i + 1 })}
            schema={DURATION}
            value={step.after}
            write={(after) => set({ after: /** @type {string} */ (after) })}
            error={refusal.say(`${at}.then[${i}].after`)}
          />
        );
        const to = recipients(t('route_escalate', { n: i + 1 }), `then[${i}].to`, step.to, (to) => set({ to }));
        return (
          <Sentence key={`${i} ${steps.length}`} of={i ? 'route_later' : 'route_then'} parts={{ after, to }}>
            <Button
              ghost
              icon={X}
              label={t('route_remove_step', { n: i + 1 })}
              onClick={() => write(withSteps(route, steps.toSpliced(i, 1)))}
            />
          </Sentence>
        );
      })}
      <p>
        <Button ghost icon={Plus} onClick={() => write(withSteps(route, [...steps, { after: FIRST_DELAY, to: [] }]))}>
          {t('route_add_step')}
        </Button>
      </p>
    </>
  );
}

/** @param {{ route: Route, receivers: Props['receivers'] }} props */
function PlainSentences({ route, receivers }) {
  /** @param {string[]} words */
  const bold = (words) => (
    <b>
      <bdi>{words.join(', ')}</bdi>
    </b>
  );
  const names = (/** @type {string[]} */ to) => bold(to.map((name) => recipientWords(receivers, name)));
  const scope = scopeOf(route).map((x) => x.replace(SERVICE, ''));
  return (
    <>
      <Sentence
        of={route.silent ? 'route_silent' : route.default ? 'route_rest' : 'route_first'}
        parts={{ monitors: bold(scope.length ? scope : [t('route_all_monitors')]), to: names(route.to ?? []) }}
      />
      {route.then?.map((step, i) => (
        <Sentence key={i} of={i ? 'route_later' : 'route_then'} parts={{ after: bold([durationWords(step.after)]), to: names(step.to) }} />
      ))}
    </>
  );
}

/**
 * NAME is null for a new route, which CLOSE takes away. EDITED gets the route while it has changes that are not saved.
 * @param {Props & { name: string | null, create: Create, close?: () => void, edited: (route: Route | undefined) => void }} props
 */
export function RouteCard({ receivers, reload, name, create, close, edited }) {
  const { organization } = receivers;
  const firstName = t('route_numbered', { n: receivers.routes.length + 1 }),
    fresh = name ? undefined : namesOf(firstName, { fallback: 'route', taken: takenNames(receivers, 'routes') });
  // A stored route says so in its bar, and a new one is replaced by the stored one.
  const saved = () => {
    if (!name) toast(t('saved'));
    close?.();
  };
  const item = useItem({ receivers, reload, list: 'routes', name, fresh, saved });
  const { draft, schema = {} } = item,
    source = receivers.sources?.[`routes/${name}`],
    isEditable = may('editor') && !source,
    stored = receivers.routes.find((r) => r.name === name),
    route = (!isEditable && stored) || /** @type {Route} */ (draft.value);
  useEffect(() => {
    edited(isEditable && draft.dirty ? route : undefined);
    return () => edited(undefined);
  }, [draft.dirty && JSON.stringify(route)]);
  const moveUp = () =>
    change(organization, (latest) => {
      const i = latest.routes.findIndex((r) => r.name === name);
      return i < 1 ? latest : { ...latest, routes: latest.routes.toSpliced(i - 1, 2, latest.routes[i], latest.routes[i - 1]) };
    }).then(reload);
  const title = stored ? (stored.title ?? stored.name) : t(receivers.routes.length ? 'new_route' : 'route_optional');
  const menu = name && isEditable && (
    <Menu
      label={t('route_actions', { name: title })}
      items={[
        stored !== receivers.routes[0] && { text: t('route_move_up'), icon: ArrowUp, onSelect: moveUp },
        { text: t('remove'), icon: Trash, danger: true, onSelect: () => remove({ receivers, reload, list: 'routes', name }) },
      ]}
    />
  );
  const summary = item.schema && <OptionSummary {...{ route, schema, organization }} />;
  const matched = scopeOf(route).length > 0 && <Matched selector={selectorOfRoute(route)} organization={organization} />;
  const isQuiet = name && !draft.dirty && !draft.outcome && !draft.refusal.refused;
  return (
    <Panel class={isQuiet ? 'route unchanged' : 'route'} title={<bdi>{title}</bdi>} actions={menu}>
      {isEditable ? (
        <EditorFrame draft={draft} back={close}>
          <EditedSentences {...{ item, organization, create }} />
          {matched}
          {summary}
          <Fold title={t('route_options')} refusal={draft.refusal} open={Boolean(name) && place.value.searchParams.get('edit') === name}>
            {item.schema && <OptionForm {...{ item, schema, organization }} />}
          </Fold>
        </EditorFrame>
      ) : (
        <>
          <PlainSentences {...{ route, receivers }} />
          {matched}
          {summary}
          {source && (
            <Callout>
              <bdi>{t('route_from_file', { source })}</bdi>
            </Callout>
          )}
        </>
      )}
    </Panel>
  );
}
