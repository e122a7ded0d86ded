// SPDX-License-Identifier: MIT
// A check box for each route that selects by one label alone. A box only sets that label; the coordinator says which routes qualify.
import { useAnswer } from '../answer.js';
import { get } from '../api.js';
import { normal } from '../forms/selector.jsx';
import { t } from '../i18n.js';
import { routeRecipients } from '../notifications/contacts.js';
import { read } from '../notifications/document.js';
/** @import { EditedMonitor } from '../types' */

/** @param {string} organization */
async function load(organization) {
  const { label_routes: names } = await get(`/receivers/${encodeURIComponent(organization)}/status`),
    receivers = names.length ? await read(organization) : null;
  const boxes = receivers?.routes
    .filter((route) => names.includes(route.name))
    .flatMap((route) =>
      Object.entries(route.labels ?? {}).map(([name, value]) => ({ name, value, text: routeRecipients(receivers, route) })),
    );
  return { organization, boxes: boxes ?? [] };
}

/** @param {{ value: EditedMonitor, write: (value: EditedMonitor) => void, organization: string }} props */
export function RouteBoxes({ value: monitor, write, organization }) {
  const { value: found } = useAnswer(() => load(organization), [organization], 60000);
  if (found?.organization !== organization || found.boxes.length === 0) return null;
  const labels = Object.entries(monitor.labels ?? {});
  return (
    <fieldset class="field route-boxes">
      <legend>{t('route_boxes')}</legend>
      <span class="choices">
        {found.boxes.map(({ name, value, text }) => {
          const own = labels.find(([other]) => normal(other) === normal(name)),
            isOn = own !== undefined && normal(String(own[1] ?? '')) === normal(value);
          // A box must not overwrite a label that means something else.
          const isTaken = own !== undefined && !isOn,
            isAmbiguous = found.boxes.some((box) => box.text === text && box.name !== name);
          const toggle = () => {
            const changed = isOn ? labels.filter((label) => label !== own) : [...labels, [name, value]];
            write({ ...monitor, labels: changed.length ? Object.fromEntries(changed) : undefined });
          };
          return (
            <label key={name}>
              <input type="checkbox" checked={isOn} disabled={isTaken} onChange={toggle} />
              <span>
                <bdi>{text}</bdi>{' '}
                {(isTaken || isAmbiguous) && (
                  <small>
                    <bdi>{isTaken ? t('route_box_taken', { name }) : `${name}=${value}`}</bdi>
                  </small>
                )}
              </span>
            </label>
          );
        })}
      </span>
      <small>{t('route_boxes_hint')}</small>
    </fieldset>
  );
}
