// SPDX-License-Identifier: MIT
// The form of a monitor. It shows the usual options of the type and those that are set; the others are added by search.
import { X } from 'lucide';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { Control } from '../forms/controls.jsx';
import { InheritedZone } from '../forms/inherited_zone.jsx';
import { getAll } from '../api.js';
import { NextRun } from '../forms/next_run.jsx';
import { SchemaForm } from '../forms/schema_form.jsx';
import { withValue } from '../forms/schemas.js';
import { milliseconds } from '../history.js';
import { t } from '../i18n.js';
import { ownOrganization, severalOrganizations } from '../organizations.js';
import { asType, blankForm, nameOf } from '../targets.js';
import { Field } from '../ui/field.jsx';
import { Button } from '../ui/button.jsx';
import { Panel } from '../ui/panel.jsx';
import { OptionSearch, optionLabel } from './option_search.jsx';
import { SLOW, isWithin, only, optionsOf, valueAt, withDefaultsOf } from './options.js';
import { Notified } from './notified.jsx';
import { TypeField, TypeSummary } from './types.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { ControlProps, FormOptions, Refusal, Schema } from '../forms/types' */
/** @import { Offers } from './trial.jsx' */
/** @import { EditedMonitor } from '../types' */

const KEYWORD = 'expect.body_contains',
  CERTIFICATE = 'expect.certificate_days',
  ZONE = 'expect.time_zone',
  FOLLOW = 'expect.follow',
  COOKIES = 'request.cookies',
  COMPRESSION = 'request.compression',
  DOWNGRADE = 'expect.allow_downgrade',
  ADDRESSES = 'request.addresses',
  HOSTS = 'request.other_hosts',
  WORKING_HOSTS = 'expect.working_hosts';

/** These fields mean something only with a token URL. */
const OAUTH = ['scope', 'audience', 'resource', 'credentials_in'].map((key) => `request.auth.${key}`);

/** The options that most monitors of a type need. @type {Record<string, string[]>} */
const USUAL = {
  http: [KEYWORD, SLOW],
  tcp: [SLOW],
  websocket: [SLOW],
  redirect: ['expect.final_url'],
  dns: ['request.record', 'request.server'],
  program: ['request.host'],
  udp: ['request.send', KEYWORD],
  grpc: ['request.tls', 'request.grpc_service'],
  heartbeat: [ZONE, 'expect.grace'],
  journey: ['steps'],
  browser: [KEYWORD, 'request.hosts', 'steps'],
};

/** What a switch shows while its option is omitted. The schema has one default for all types. @type {Record<string, Partial<EditedMonitor>>} */
const SHOWN_DEFAULTS = { http: { request: { compression: true }, expect: { allow_downgrade: true } } };

/** The name of a new monitor whose name is left empty. @param {EditedMonitor} monitor */
export const defaultName = ({ type, target }) => (target && type !== 'heartbeat' ? nameOf(target) : undefined);

/** @param {EditedMonitor} monitor @param {string} path @param {unknown} value */
const withOption = (monitor, path, value) => /** @type {EditedMonitor} */ (withValue(monitor, path.split('.'), value));

const DIALOGUE = 'request.dialogue';

/** Whether MONITOR keeps cookies without the option; see proto/monitor/follow.c. @param {EditedMonitor} monitor */
const impliesCookies = (monitor) =>
  (valueAt(monitor, FOLLOW) ?? monitor.type === 'http') === true &&
  !Object.keys(valueAt(monitor, 'request.headers') ?? {}).some((name) => /^cookie$/i.test(name));

/** The coordinator stores an interval below the default timeout as the timeout. @param {Schema} schema @param {EditedMonitor} m */
const hasImpliedTimeout = (schema, { timeout = '', interval }) =>
  timeout === interval && /^\d+s$/.test(timeout) && parseInt(timeout) < parseInt(String(schema.properties?.timeout?.default));

/** MONITOR with another TYPE. Options that the type lacks wait in ASIDE for a type that has them. @param {Schema} schema @param {EditedMonitor} monitor @param {string} type @param {Map<string, unknown>} aside */
function withType(schema, monitor, type, aside) {
  // Only an HTTP check has these two by default, so each type keeps its own.
  const key = (/** @type {string} */ path, /** @type {string} */ of) => ([COMPRESSION, DOWNGRADE].includes(path) ? `${of} ${path}` : path);
  for (const [path] of optionsOf(schema, monitor.type)) aside.set(key(path, monitor.type), valueAt(monitor, path));
  const target = asType(monitor.target ?? '', type) || undefined;
  let next = /** @type {EditedMonitor} */ (blankForm({ name: monitor.name, type, target: /** @type {string} */ (target) }));
  for (const [path] of optionsOf(schema, type))
    if (aside.has(key(path, type)) && path !== 'type' && path !== 'target') next = withOption(next, path, aside.get(key(path, type)));
  return next;
}

/** The number of working hosts is refused without other hosts, so it waits in ASIDE while their list is empty. @param {EditedMonitor} next @param {EditedMonitor} previous @param {Map<string, unknown>} aside */
function withHostCount(next, previous, aside) {
  const hasHosts = Boolean(valueAt(next, HOSTS));
  if (hasHosts === Boolean(valueAt(previous, HOSTS))) return next;
  if (!hasHosts) aside.set(WORKING_HOSTS, valueAt(next, WORKING_HOSTS));
  return withOption(next, WORKING_HOSTS, hasHosts ? (valueAt(next, WORKING_HOSTS) ?? aside.get(WORKING_HOSTS)) : undefined);
}

/** @param {ControlProps} props */
function ResponseTime({ schema, value, write, error }) {
  const ms = (/** @type {unknown} */ x) => (/^[\d.]+[a-z]+$/.test(String(x)) ? milliseconds(String(x), 0) : x);
  return (
    <Control
      schema={{ type: 'integer', default: ms(schema.default) ?? t('form_none') }}
      label={t('f_slow')}
      hint={t('editor_slow_hint')}
      value={ms(value)}
      write={(x) => write(typeof x === 'number' ? `${x}ms` : x)}
      error={error}
    />
  );
}

/** @param {ControlProps & { count: number }} props */
const Addresses = ({ label, value, write, error, count, schema }) => (
  <Field
    {...{ label, write, error }}
    value={value ?? schema.default}
    hint={count > 1 ? t('f_addresses_hint', { n: count }) : undefined}
    options={[
      { value: 'any', text: t('f_addresses_any') },
      { value: 'all', text: t('f_addresses_all') },
    ]}
  />
);

/**
 * BUTTON is shown beside the target, RESULT beside the form, and CHILDREN at its end. STORED and ID are those of an existing monitor. CHECK runs a check of the monitor that it is given.
 * @param {{ schema: Schema, value: EditedMonitor, write: (value: EditedMonitor) => void, refusal: Refusal, id?: string, offers: Offers,
 *   stored?: EditedMonitor, check?: (monitor: EditedMonitor) => void, button: ComponentChildren, result: ComponentChildren, children: ComponentChildren }} props
 */
export function MonitorFields({ schema: builtIn, value, write: store, refusal, stored, id, offers, check, button, result, children }) {
  const { type } = value,
    isNew = !id,
    organization = value.organization ?? ownOrganization.value;
  const defaults = /** @type {Partial<EditedMonitor> | undefined} */ (
    useAnswer(() => getAll('/organizations'), []).value?.find((o) => o.name === organization)?.defaults
  );
  const schema = useMemo(() => withDefaultsOf(withDefaultsOf(builtIn, SHOWN_DEFAULTS[type]), defaults), [builtIn, defaults, type]),
    options = new Map(optionsOf(schema, type));
  const root = useRef(/** @type {HTMLDivElement | null} */ (null)),
    aside = useRef(new Map()).current,
    // An option stays until it is removed, also while its input is empty.
    added = useRef(/** @type {Set<string>} */ (new Set())).current,
    [focus, moveFocus] = useState({ to: isNew ? '.with-check' : '' });
  // At once: useEffect() runs after the next frame, and would take the focus from a field in which the user is typing by then.
  useLayoutEffect(() => {
    const part = focus.to ? root.current?.querySelector(focus.to) : null;
    part?.querySelector('details')?.setAttribute('open', '');
    part?.scrollIntoView({ block: 'nearest' });
    /** @type {HTMLElement | null | undefined} */ (part?.querySelector('input, select, textarea, button'))?.focus();
  }, [focus]);
  useMemo(() => (offers.addresses ?? 0) > 1 && added.add(ADDRESSES), [offers.addresses]);

  // Cookies that were only implied stay on when other options change, and the form then shows the option.
  const hadCookies = useRef(false),
    cookiesByDefault = valueAt(defaults ?? {}, COOKIES);
  /** @param {EditedMonitor} next */
  const write = (next) => {
    if (next.interval !== value.interval && hasImpliedTimeout(builtIn, value)) next = withOption(next, 'timeout', undefined);
    // Removing the last step turns the dialogue off. Only removing the option restores its default.
    if (next.type === type && added.has(DIALOGUE) && valueAt(value, DIALOGUE) && !valueAt(next, DIALOGUE))
      next = withOption(next, DIALOGUE, []);
    if (next.type === type) next = withHostCount(next, value, aside);
    if (valueAt(next, COOKIES) !== valueAt(value, COOKIES)) hadCookies.current = false;
    else if (impliesCookies(value) && (valueAt(value, COOKIES) ?? cookiesByDefault) === undefined) hadCookies.current = true;
    const states = valueAt(next, FOLLOW) && !impliesCookies(next) ? true : undefined;
    store(hadCookies.current && states !== valueAt(next, COOKIES) ? withOption(next, COOKIES, states) : next);
  };

  const usual = ['name', ...(severalOrganizations.value ? ['organization'] : []), ...(USUAL[type] ?? []), 'interval', 'memo'];
  const others = [...options].filter(([path]) => !['type', 'target', 'organization', ...usual].includes(path));
  for (const [path] of others)
    if (valueAt(value, path) !== undefined || refusal.refused?.mistakes.some((x) => isWithin(x.path, path))) added.add(path);
  // The number belongs to the list, so it is shown with it, and after it.
  if (added.has(HOSTS)) {
    added.delete(WORKING_HOSTS);
    added.add(WORKING_HOSTS);
  }
  const hasCertificate =
    options.has(CERTIFICATE) &&
    (['tls', 'redirect', 'journey'].includes(type) ||
      /^(https|wss):/i.test(value.target) ||
      (type === 'http' && value.expect?.follow !== false));

  /** @param {string} path */
  const add = (path) => {
    if (others.some(([other]) => other === path)) added.add(path);
    moveFocus({ to: `[data-option="${path}"]` });
  };
  /** @param {string} path */
  const remove = (path) => {
    const paths = path === HOSTS ? [HOSTS, WORKING_HOSTS] : [path];
    for (const one of paths) added.delete(one);
    refusal.fail(null);
    write(paths.reduce((next, one) => withOption(next, one, undefined), value));
    moveFocus({ to: '.add-option' });
  };
  const takeKeyword = () => {
    const next = withOption(value, KEYWORD, [offers.keyword]);
    write(next);
    moveFocus({ to: `[data-option="${KEYWORD}"]` });
    check?.(next);
  };
  const omit = valueAt(value, 'request.auth.token_url') ? [] : OAUTH.filter((path) => valueAt(value, path) === undefined);
  /** @type {FormOptions['controls']} */
  const controls = {
    name: (props) => (
      <Control
        {...props}
        required={!isNew || !defaultName(value)}
        schema={{ ...props.schema, default: isNew ? defaultName(value) : undefined }}
      />
    ),
    [SLOW]: (props) => <ResponseTime {...props} />,
    [ZONE]: (props) => (
      <>
        <InheritedZone {...props} />
        <NextRun
          of={{
            organization: props.organization ?? ownOrganization.value,
            zone: /** @type {string | undefined} */ (props.value ?? props.schema.default),
            schedule: /\s|^[@a-z]/i.test(value.target?.trim() ?? '') ? value.target : undefined, // an interval has no time of day
          }}
        />
      </>
    ),
    [ADDRESSES]: (props) => <Addresses {...props} count={offers.addresses ?? 0} />,
    [COOKIES]: (props) => <Control {...props} schema={{ ...props.schema, default: cookiesByDefault ?? impliesCookies(value) }} />,
  };
  /** @param {string} path */
  const input = (path) => (
    <SchemaForm
      {...{ value, write, refusal, controls, omit, organization }}
      schema={only(schema, path)}
      first={[path]}
      self={id}
      words={`${type}.monitor`}
    />
  );
  /** @param {string} path */
  const row = (path) => (
    <div class="option" key={path} data-option={path}>
      {input(path)}
      {!usual.includes(path) && (
        <Button ghost compact icon={X} label={t('form_remove', { name: optionLabel(type, path) })} onClick={() => remove(path)} />
      )}
      {path === KEYWORD && offers.keyword && !valueAt(value, KEYWORD) && (
        <p class="offer">
          <bdi>{t('editor_keyword', { text: offers.keyword })}</bdi>
          <Button compact onClick={takeKeyword}>
            {t('editor_use')}
          </Button>
        </p>
      )}
    </div>
  );
  /** @param {string[]} paths */
  const rows = (paths) => paths.filter((path) => options.has(path)).map(row);
  const shown = ['type', 'target', ...usual, ...added];
  return (
    <div class="options editor-columns" ref={root}>
      <Panel title={t('editor_what')}>
        <div data-option="type">
          {isNew ? (
            <TypeField schema={schema} type={type} choose={(chosen) => write(withType(schema, value, chosen, aside))} />
          ) : (
            <TypeSummary type={type} />
          )}
        </div>
        {/* biome-ignore lint/a11y/noStaticElementInteractions: Enter in the target runs the check, and does not save */}
        <div
          class="with-check"
          data-option="target"
          onKeyDown={(event) => {
            if (!check || event.key !== 'Enter' || event.isComposing || event.target instanceof HTMLButtonElement) return;
            event.preventDefault();
            check(value);
          }}
        >
          {input('target')}
          {button}
        </div>
      </Panel>
      {result}
      <Panel title={t('editor_settings')}>{rows(usual)}</Panel>
      <Panel title={t('form_more')}>
        {rows([...added].filter((path) => !usual.includes(path)))}
        {hasCertificate && !added.has(CERTIFICATE) && (
          <p class="offer">
            <span>{t(defaults?.expect?.certificate_days ? 'editor_certificate_inherited' : 'editor_certificate')}</span>
            <Button compact onClick={() => add(CERTIFICATE)}>
              {t('editor_change')}
            </Button>
          </p>
        )}
        <OptionSearch {...{ schema, type, shown }} hidden={usual.includes('organization') ? [] : ['organization']} choose={add} />
      </Panel>
      <Notified {...{ value, write, organization, stored, id }} />
      {children}
    </div>
  );
}
