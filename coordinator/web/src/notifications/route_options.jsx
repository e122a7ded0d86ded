// SPDX-License-Identifier: MIT
// The options of a route that its sentences do not show: a summary of those that are set, and their form.
import { InheritedZone } from '../forms/inherited_zone.jsx';
import { NextRun } from '../forms/next_run.jsx';
import { SchemaForm } from '../forms/schema_form.jsx';
import { isDuration, useSchemas } from '../forms/schemas.js';
import { milliseconds } from '../history.js';
import { duration, has, t } from '../i18n.js';
import { labelOf } from '../labels.js';
import { Badge } from '../ui/badge.jsx';
import { DAYS, dayWords } from './days.js';
import { boxes } from './receivers.jsx';
/** @import { ControlProps, Schema } from '../forms/types' */
/** @import { Route } from './types' */

export const SEVERITIES = ['critical', 'warning', 'unknown'];
const IN_SENTENCES = ['services', 'labels', 'to', 'then'];
const OF_SILENT = ['name', 'title', 'silent', 'services', 'labels', 'organizations'];
const HOURS = ['every', 'at', 'for', 'zone'];

/** The kinds of alerts that the coordinator knows. */
export const useKinds = () => useSchemas().value?.alert?.properties?.kind?.enum ?? [];
/** @param {string} kind */
export const kindWords = (kind) => (has(`k_${kind}`) ? t(`k_${kind}`) : kind);
/** @param {string} text */
export const durationWords = (text) => duration(milliseconds(text, 0));

/** @type {Record<string, (value: string) => string>} */
const WORDS = { severities: t, kinds: kindWords, organizations: (name) => (name === 'all' ? t('pick_all_organizations') : name) };

/** Every option that differs from its default is named, also one that is added later. @param {Route} route @param {Schema} schema */
function summary(route, schema) {
  const named = Object.entries(route).flatMap(([key, value]) => {
    const option = schema.properties?.[key] ?? {},
      values = [value ?? []].flat().map(String);
    if (['name', 'title', 'default', 'silent', ...IN_SENTENCES, ...HOURS].includes(key) || value === option.default || values.length === 0)
      return [];
    const words =
      typeof value === 'boolean' ? () => t(value ? 'route_on' : 'route_off') : isDuration(option) ? durationWords : (WORDS[key] ?? String);
    return t('route_option', { name: labelOf(`routes.${key}`), value: values.map((x) => words(x)).join(', ') });
  });
  if (!route.every?.length) return named;
  return [
    ...named,
    t('route_during', { days: route.every.map(dayWords).join(', '), at: route.at ?? '', time: durationWords(route.for ?? '') }),
  ];
}

/** @param {{ route: Route, schema: Schema, organization: string }} props */
export function OptionSummary({ route, schema, organization }) {
  const all = summary(route, schema),
    { every, at, zone } = route;
  return all.length === 0 ? null : (
    <p class="cluster route-summary">
      {all.map((words) => (
        <Badge key={words}>
          <bdi>{words}</bdi>
        </Badge>
      ))}
      <NextRun of={{ organization, every, at, zone, for: route.for }} />
    </p>
  );
}

/** @param {{ item: import('./item_editor.jsx').Item, schema: Schema, organization: string }} props */
export function OptionForm({ item: { draft, naming, at }, schema, organization }) {
  const kinds = useKinds(),
    unused = draft.value.silent ? Object.keys(schema.properties ?? {}).filter((key) => !OF_SILENT.includes(key)) : [];
  return (
    <SchemaForm
      {...{ schema, naming, at, organization }}
      value={draft.value}
      write={(route) =>
        draft.write(route.silent ? Object.fromEntries(Object.entries(route).filter(([key]) => OF_SILENT.includes(key))) : route)
      }
      refusal={draft.refusal}
      words="routes"
      first={['name', 'after', 'wake_after', 'silent']}
      omit={[...IN_SENTENCES, ...unused, ...(organization === 'default' ? [] : ['organizations'])]}
      parts={{ only_these: ['organizations', 'severities', 'kinds', 'reasons', 'default'], route_hours: HOURS }}
      controls={{
        severities: boxes(SEVERITIES, t),
        kinds: boxes(kinds, kindWords),
        every: boxes(DAYS, dayWords),
        zone: (/** @type {ControlProps} */ props) => <InheritedZone {...props} />,
      }}
    />
  );
}
