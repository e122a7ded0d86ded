// SPDX-License-Identifier: MIT
// Selectors of monitors, which maintenances, exclusions, SLOs, routes and the components of status pages share.
import { useMemo } from 'preact/hooks';
import { session } from '../api.js';
import { number, t } from '../i18n.js';
import { distinctName, organizations, ownOrganization, severalOrganizations } from '../organizations.js';
import { monitors } from '../store.js';
import { Field } from '../ui/field.jsx';
import { Control } from './controls.jsx';
import { monitorName } from './references.js';
import { memberIn, withValue } from './schemas.js';
/** @import { MonitorHead as Monitor } from '../types' */
/** @import { ControlProps, Schema } from './types' */
/** @typedef {{ organization?: string, organizations?: string[], monitors?: string[], services?: string[], labels?: Record<string, string>, match?: string }} Selector */

const NAMED_MAX = 8;

/** The fields of a selector, in the order of a form. The matching monitors are shown after the last. */
export const SELECTOR_FIELDS = ['organization', 'monitors', 'services', 'labels', 'match'];

/** The schemas' help explains how to write names in files. Keys of the catalogue. @type {Record<string, string>} */
export const CRITERION_HELP = { monitors: '', services: 'select_h_services', labels: 'select_h_labels' };

export const ALL_ORGANIZATIONS = '*';

/** @param {Selector} x */
const hasLabels = (x) => Object.keys(x.labels ?? {}).length > 0;
/** @param {Selector} x */
const isGeneric = (x) => Boolean(x.services?.length) || hasLabels(x);

/** The previews show what coverage_defaults.c will fill in. Forms do not send these two. @param {Selector} x */
const matchOf = (x) => x.match ?? (x.services?.length && hasLabels(x) && !x.monitors?.length ? 'all' : 'any');
/** @param {Selector} x */
function defaultOwner(x) {
  if (x.organization === ALL_ORGANIZATIONS || !isGeneric(x)) return undefined;
  return monitors.value.find((m) => m.id === x.monitors?.[0] || m.name === x.monitors?.[0])?.organization ?? ownOrganization.value;
}

/** The organization that an object with the selector X will belong to, if any. @param {Selector} x */
export const ownerOf = (x) =>
  (x.organization !== ALL_ORGANIZATIONS && x.organization) ||
  defaultOwner(x) ||
  (severalOrganizations.value ? undefined : ownOrganization.value);

/** @param {Schema} schema */
export const isSelector = ({ properties }) => Boolean(properties?.match && properties.monitors?.['x-refers-to']);

/** The form in which the coordinator compares names. @param {string} name */
export const normal = (name) =>
  name
    .normalize()
    .replace(/(?!\u3000)\p{Zs}/gu, ' ')
    .trim();

/** A test for each criterion that is given, as in coverage_has(). @param {Selector} selector @returns {((m: Monitor) => boolean)[]} */
function criteriaOf(selector) {
  const pairsOf = (/** @type {Selector['labels']} */ labels) => Object.entries(labels ?? {}).map((pair) => pair.map(normal).join('\n'));
  const named = new Set(selector.monitors),
    services = new Set(selector.services?.map(normal)),
    labels = pairsOf(selector.labels);
  /** @type {((m: Monitor) => boolean)[]} */
  const criteria = [];
  if (named.size) criteria.push((m) => named.has(m.id) || named.has(m.name));
  if (services.size) criteria.push((m) => services.has(normal(m.service ?? '')));
  if (labels.length) criteria.push((m) => labels.every((pair) => pairsOf(m.labels).includes(pair)));
  return criteria;
}

/** The monitors of ORGANIZATION, or of those that a route names, which SELECTOR matches now. @param {Selector} selector @param {string} [organization] */
export function matching(selector, organization) {
  const criteria = criteriaOf(selector),
    combine = matchOf(selector) !== 'all' && criteria.length ? 'some' : 'every',
    owners = selector.organizations?.length ? selector.organizations : [organization ?? defaultOwner(selector)];
  const ofAll = !owners[0] || owners[0] === ALL_ORGANIZATIONS || selector.organizations?.includes('all');
  return monitors.value.filter((m) => (ofAll || owners.includes(m.organization)) && criteria[combine]((has) => has(m)));
}

/** A route has no "match": an alert must have one of its services and all of its labels. @param {Selector} route @returns {Selector} */
export const selectorOfRoute = ({ organizations, services, labels }) => ({ organizations, services, labels, match: 'all' });

/** The selectors in VALUE, an object of SCHEMA. @param {Schema} schema @param {unknown} value @returns {Selector[]} */
export function selectorsIn(schema, value) {
  if (isSelector(schema)) return value ? [value] : [];
  return Object.entries(schema.properties ?? {}).flatMap(([key, { items }]) =>
    items && isSelector(items) ? /** @type {Selector[]} */ (memberIn(value, key) ?? []) : [],
  );
}

/** Those of SELECTORS that are not among STORED, and that a change therefore saves. @param {Selector[]} selectors @param {Selector[]} stored */
function unsaved(selectors, stored) {
  const key = (/** @type {Selector} */ x) => JSON.stringify([x.organizations, x.monitors, x.services, x.labels, matchOf(x)]);
  return selectors.filter((x) => !stored.map(key).includes(key(x)));
}

/**
 * A sentence for each of SELECTORS that is not stored, and matches no monitor.
 * @param {Selector[]} selectors @param {Selector[]} stored @param {string} [organization]
 */
export function unmatched(selectors, stored, organization) {
  const sentences = unsaved(selectors, stored)
    .filter((x) => criteriaOf(x).length > 0 && matching(x, organization).length === 0)
    .map((x) => t('select_unmatched', { criteria: selectorWords(x) }));
  return [...new Set(sentences)];
}

/**
 * A sentence for each of SELECTORS whose services and labels no longer narrow each other, which adding a monitor brings about unasked.
 * @param {Selector[]} selectors @param {Selector[]} stored @param {string} [organization]
 */
export function widened(selectors, stored, organization) {
  return unsaved(selectors, stored).flatMap((x) => {
    if (!x.monitors?.length || !x.services?.length || !hasLabels(x)) return [];
    const owner = organization ?? defaultOwner(x),
      both = { services: x.services, labels: x.labels, organization: x.organization };
    const meant = new Set([...matching(both, owner), ...matching({ monitors: x.monitors }, owner)]),
      others = matching(x, organization).filter((m) => !meant.has(m));
    return others.length ? t('select_widened', { criteria: selectorWords(x), names: abridged(others.map((m) => distinctName(m))) }) : [];
  });
}

/** The monitors that SELECTOR matches now. @param {{ selector: Selector, organization?: string }} props */
export function Matched({ selector, organization }) {
  const names = useMemo(
    () => matching(selector, organization).map((m) => (organization && !selector.organizations?.length ? m.name : distinctName(m))),
    [JSON.stringify(selector), organization, monitors.value, organizations.value],
  );
  return (
    <p class={names.length ? 'matches' : 'matches empty'} aria-live="polite">
      {names.length > 0 && <b>{t('select_matches', { n: names.length, count: number(names.length) })} </b>}
      <bdi>{abridged(names) || t('select_no_match')}</bdi>
    </p>
  );
}

/** @param {string[]} names @param {number} [max] */
function abridged(names, max = NAMED_MAX) {
  const text = names.slice(0, max).join(', ');
  return names.length > max ? t('select_more', { names: text, n: number(names.length - max) }) : text;
}

/** The criteria of a stored selector, for a cell of a table. @param {Selector} x */
export function selectorWords(x) {
  const labels = Object.entries(x.labels ?? {}).map((pair) => pair.join('='));
  const criteria = [(x.monitors ?? []).map(monitorName), x.services ?? [], labels].map((names) => abridged(names, 3)).filter(Boolean);
  return criteria.join(t(matchOf(x) === 'all' ? 'select_and' : 'select_or')) || t('select_all');
}

/**
 * The field "match" of the object SELECTOR, and the monitors that it selects now. FIXED: the object is stored, so that its organization,
 * by which it selects all monitors, can be neither set nor removed.
 * @param {ControlProps & { fixed?: boolean, selector: { schema: Schema, value?: Selector, write: (value: Selector | undefined) => void } }} props
 */
export function Matches({ selector: { schema, value = {}, write }, organization, fixed, ...match }) {
  const criteria = useMemo(() => criteriaOf(value), [value.monitors, value.services, value.labels]);
  // An organization alone selects all its monitors, but a component of a status page needs a criterion.
  const mayBeAll = criteria.length === 0 && Boolean(schema.properties?.organization);
  const selects = criteria.length > 0 || (mayBeAll && Boolean(value.organization));
  // SLOs and components, which have a name, belong to one organization.
  const mayBeEverywhere = isGeneric(value) && !schema.properties?.name && severalOrganizations.value && !session.value?.organizations;
  return (
    <>
      {criteria.length > 1 && (
        <Field
          {...match}
          value={matchOf(value)}
          options={[
            { value: 'all', text: t('select_match_all') },
            { value: 'any', text: t('select_match_any') },
          ]}
        />
      )}
      {mayBeAll && !severalOrganizations.value && (
        <p class="choices">
          <label>
            <input
              type="checkbox"
              checked={selects}
              disabled={fixed}
              onChange={(event) =>
                write(withValue(value, ['organization'], event.currentTarget.checked ? ownOrganization.value : undefined))
              }
            />{' '}
            {t('select_all')}
          </label>
          {fixed && <small>{t(selects ? 'select_all_narrow' : 'select_all_new')}</small>}
        </p>
      )}
      {mayBeEverywhere && (
        <p class="choices">
          <label>
            <input
              type="checkbox"
              checked={value.organization === ALL_ORGANIZATIONS}
              disabled={fixed}
              onChange={(event) => write(withValue(value, ['organization'], event.currentTarget.checked ? ALL_ORGANIZATIONS : undefined))}
            />{' '}
            {t('select_everywhere')}
          </label>
        </p>
      )}
      {selects ? <Matched selector={value} organization={organization} /> : <p class="matches">{t('select_nothing')}</p>}
    </>
  );
}

/** For the organization of an object that always has one: without it, the form could not know whose monitors match. @param {ControlProps} props */
export const owner = (props) => <Control {...props} required write={(name) => props.write(name ?? ownOrganization.value)} />;
