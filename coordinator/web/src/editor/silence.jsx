// SPDX-License-Identifier: MIT
// The switch "Notify nobody" of a monitor. It sets a label, and saving then adds the silent route for that label if there is none.
import { Control } from '../forms/controls.jsx';
import { namesOf } from '../forms/identifier.js';
import { t } from '../i18n.js';
import { change, read, takenNames } from '../notifications/document.js';
import { ownOrganization } from '../organizations.js';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
/** @import { Route } from '../notifications/types' */
/** @import { EditedMonitor } from '../types' */

/** @typedef {{ labels?: Record<string, string | null> | null, organization?: string | null }} Labelled */

const LABELS = { notify: 'nobody' };

/** @param {Labelled | undefined} monitor */
export const hasLabel = (monitor) => monitor?.labels?.notify === LABELS.notify;

/**
 * Whether saving MONITOR adds the route. A label that STORED has already may be from a file, and another edit must not make it effective.
 * @param {Labelled} monitor @param {Labelled} [stored]
 */
export const addsSilentRoute = (monitor, stored) =>
  hasLabel(monitor) && (!hasLabel(stored) || monitor.organization !== stored?.organization);

/** The coordinator's warning of the missing route. @param {{ path: string }} warning */
export const isOfLabel = ({ path }) => path === 'labels.notify';

/** @param {Route} r */
const isRouteOfSwitch = (r) =>
  r.silent && !r.services?.length && !r.organizations?.length && JSON.stringify(r.labels) === JSON.stringify(LABELS);

/** @param {string} organization */
async function addRoute(organization) {
  if ((await read(organization)).routes.some(isRouteOfSwitch)) return;
  await change(organization, (latest) => {
    const route = {
      ...namesOf(t('silent_switch'), { fallback: 'silent', taken: takenNames(latest, 'routes') }),
      labels: LABELS,
      silent: true,
    };
    return { ...latest, routes: [...latest.routes, /** @type {Route} */ (route)] };
  });
}

/** To be called before MONITOR is saved, so that its first alert is silent too. @param {Labelled} monitor @param {Labelled} [stored] */
export async function addSilentRoute(monitor, stored) {
  if (addsSilentRoute(monitor, stored)) await addRoute(monitor.organization ?? ownOrganization.value);
}

/**
 * LACKS_ROUTE: the label has no effect, and saving would not change that. ADDED is called when the route exists.
 * @param {{ value: EditedMonitor, write: (value: EditedMonitor) => void, organization: string, lacksRoute: boolean, added: () => void }} props
 */
export function SilenceSwitch({ value, write, organization, lacksRoute, added }) {
  const isOn = hasLabel(value);
  /** @param {unknown} on */
  const toggle = (on) => {
    const { notify: _, ...kept } = value.labels ?? {},
      labels = on ? { ...kept, ...LABELS } : kept;
    write({ ...value, labels: Object.keys(labels).length ? labels : undefined });
  };
  // The switch must not overwrite a label that means something else.
  if (value.labels?.notify && !isOn) return null;
  if (lacksRoute)
    return (
      <>
        <Callout tone="degraded">{t('silent_no_route')}</Callout>
        <div class="cluster">
          <Button onClick={() => addRoute(organization).then(added)}>{t('silent_add_route')}</Button>
          <Button onClick={() => toggle(false)}>{t('silent_remove_label')}</Button>
        </div>
      </>
    );
  return (
    <div class="option">
      <Control
        schema={{ type: 'boolean', default: false }}
        label={t('silent_switch')}
        hint={t('silent_hint')}
        value={isOn}
        write={toggle}
      />
    </div>
  );
}
