// SPDX-License-Identifier: MIT
// The switch "Notify nobody" of a monitor. It sets a label, and saving adds the silent route for that label if there is none.
import { recipientWords, byPerson } from '../alert/recipients.jsx';
import { useAnswer } from '../answer.js';
import { get, session } from '../api.js';
import { Control } from '../forms/controls.jsx';
import { namesOf } from '../forms/identifier.js';
import { t } from '../i18n.js';
import { change, read, takenNames } from '../notifications/document.js';
import { ownOrganization } from '../organizations.js';
/** @import { Route } from '../notifications/types' */
/** @import { EditedMonitor } from '../types' */

const LABELS = { notify: 'nobody' };

/** @param {Pick<EditedMonitor, 'labels'> | undefined} monitor */
const hasLabel = (monitor) => monitor?.labels?.notify === LABELS.notify;

/** @param {Route} r */
const isRouteOfSwitch = (r) =>
  r.silent && !r.services?.length && !r.organizations?.length && JSON.stringify(r.labels) === JSON.stringify(LABELS);

/** To be called before MONITOR is saved, so that its first alert is silent too. @param {EditedMonitor} monitor */
export async function addSilentRoute(monitor) {
  if (!hasLabel(monitor)) return;
  const organization = monitor.organization ?? ownOrganization.value;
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

/** ID is that of a stored monitor. @param {{ value: EditedMonitor, write: (value: EditedMonitor) => void, organization: string, id?: string }} props */
export function SilenceSwitch({ value, write, organization, id }) {
  const isOn = hasLabel(value);
  const { value: preview } = useAnswer(
    async () => isOn && (id ? get(`/monitors/${id}/receivers`) : get(`/receivers/${encodeURIComponent(organization)}/status`)),
    [id, organization, isOn],
  );
  const others = preview ? preview.receivers.filter((r) => !r.channel.startsWith(`${organization}/`)) : [],
    who = byPerson(others, () => []).map(recipientWords);
  // A customer does not see the operator's channels.
  const rest = who.length ? t('silent_still', { who: who.join(', ') }) : session.value?.organizations && t('silent_provider');
  /** @param {unknown} on */
  const toggle = (on) => {
    const { notify: _, ...kept } = value.labels ?? {},
      labels = on ? { ...kept, ...LABELS } : kept;
    write({ ...value, labels: Object.keys(labels).length ? labels : undefined });
  };
  // The switch must not overwrite a label that means something else.
  if (value.labels?.notify && !isOn) return null;
  return (
    <div class="option">
      <Control
        schema={{ type: 'boolean', default: false }}
        label={t('silent_switch')}
        hint={[t('silent_hint'), isOn && rest].filter(Boolean).join(' ')}
        value={isOn}
        write={toggle}
      />
    </div>
  );
}
