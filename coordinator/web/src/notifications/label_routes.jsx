// SPDX-License-Identifier: MIT
// The routes that are check boxes in the form of a monitor, in one line each. A line opens to the card of its route.
import { useEffect, useRef } from 'preact/hooks';
import { matching, selectorOfRoute } from '../forms/selector.jsx';
import { number, t } from '../i18n.js';
import { place } from '../place.js';
import { Panel } from '../ui/panel.jsx';
import { routeRecipients } from './contacts.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { Receivers, Route } from './types' */

/**
 * Those of ROUTES that are among NAMES, which is undefined while it loads. A route that was shown as a card stays one, so that it does not
 * vanish into a closed line when it is saved.
 * @param {Route[]} routes @param {string[] | undefined} names
 */
export function useLabelRoutes(routes, names) {
  const cards = useRef(/** @type {Set<string>} */ (new Set())).current;
  if (!names) return [];
  for (const { name } of routes) if (!names.includes(name)) cards.add(name);
  return routes.filter(({ name }) => !cards.has(name));
}

/** @param {{ receivers: Receivers, route: Route, isEdited: boolean, children: ComponentChildren }} props */
function Line({ receivers, route, isEdited, children }) {
  const details = useRef(/** @type {HTMLDetailsElement | null} */ (null)),
    opens = isEdited || place.value.searchParams.get('edit') === route.name,
    n = matching(selectorOfRoute(route), receivers.organization).length;
  useEffect(() => {
    if (opens && details.current) details.current.open = true;
  }, [opens]);
  const facts = [
    ...Object.entries(route.labels ?? {}).map((pair) => pair.join('=')),
    t('label_routes_monitors', { n, count: number(n) }),
    ...(route.then?.length ? [t('label_routes_escalates')] : []),
  ];
  return (
    <details ref={details}>
      <summary>
        <b>
          <bdi>{routeRecipients(receivers, route)}</bdi>
        </b>{' '}
        <small>
          <bdi>{facts.join(' · ')}</bdi>
        </small>
      </summary>
      {children}
    </details>
  );
}

/** @param {{ receivers: Receivers, routes: Route[], edits: Record<string, Route | undefined>, card: (name: string) => ComponentChildren }} props */
export const LabelRoutes = ({ receivers, routes, edits, card }) => (
  <Panel class="label-routes" title={t('label_routes')} description={t('label_routes_about')}>
    {routes.map((route) => (
      <Line key={route.name} {...{ receivers, route }} isEdited={Boolean(edits[route.name])}>
        {card(route.name)}
      </Line>
    ))}
  </Panel>
);
