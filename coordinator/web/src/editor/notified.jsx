// SPDX-License-Identifier: MIT
// Who would be notified of an outage of the monitor as its form has it now, and which routes, pages and SLOs the edit leaves empty.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { send, session } from '../api.js';
import { useSettled } from '../forms/settled.js';
import { t } from '../i18n.js';
import { RecipientList } from '../monitor/recipient_list.jsx';
import { Loading } from '../ui/loading.jsx';
import { Panel } from '../ui/panel.jsx';
import { RouteBoxes } from './route_boxes.jsx';
import { SilenceSwitch, addsSilentRoute, hasLabel } from './silence.jsx';
import { Warnings } from './yaml.jsx';
/** @import { Api, EditedMonitor } from '../types' */

/** The fields by which routes, components and SLOs select a monitor. */
const SELECTED_BY = /** @type {const} */ (['organization', 'service', 'labels']);

/** The warnings of saving these fields alone, so that a mistake in another field does not hide them. @param {Props} props */
function Emptied({ value, stored, id }) {
  const asked = useSettled(Object.fromEntries(SELECTED_BY.map((key) => [key, value[key]])));
  const { value: warnings } = useAnswer(async () => {
    if (!stored || SELECTED_BY.every((key) => JSON.stringify(asked[key]) === JSON.stringify(stored[key]))) return [];
    const plan = await send('POST', `/monitors/${id}/dry-run`, { ...stored, ...asked }).catch(() => null);
    return plan?.warnings?.filter((w) => SELECTED_BY.some((key) => key === w.path)) ?? [];
  }, [asked, JSON.stringify(stored)]);
  return <Warnings warnings={warnings ?? []} />;
}

/** PREVIEW as it will be when saving has added the silent route. @param {Api<'receivers_preview'>} preview */
const silenced = (preview) => ({
  ...preview,
  silent_route: preview.silent_route ?? t('silent_switch'),
  receivers: preview.receivers.filter((r) => !r.channel.startsWith(`${preview.organization}/`)),
});

/**
 * STORED and ID are those of an existing monitor.
 * @typedef {{ value: EditedMonitor, write: (value: EditedMonitor) => void, organization: string, stored?: EditedMonitor, id?: string }} Props
 * @param {Props} props
 */
export function Notified(props) {
  const { value, write, organization, stored } = props;
  const [version, setVersion] = useState(0);
  const wanted = { organization, body: { service: value.service, labels: value.labels, wake_after: value.alert?.wake_after } },
    asked = useSettled(wanted);
  const { value: found, error } = useAnswer(
    async () => ({ asked, preview: await send('POST', `/receivers/${encodeURIComponent(asked.organization)}/preview`, asked.body) }),
    [asked, version, JSON.stringify(stored)],
    60000,
  );
  const adds = addsSilentRoute(value, stored),
    preview = !found || error ? null : adds ? silenced(found.preview) : found.preview;
  const lacksRoute = Boolean(preview && hasLabel(value) && hasLabel(found?.asked.body) && !preview.silent_route);
  return (
    <Panel id="notified" title={t('monitor_recipients')}>
      <RouteBoxes {...{ value, write, organization }} />
      <div aria-live="polite">
        {error ? <p class="quiet">{t('not_yet')}</p> : preview ? <RecipientList of={preview} /> : <Loading rows={1} />}
        {preview?.silent_route && session.value?.organizations && <p class="quiet">{t('silent_provider')}</p>}
      </div>
      <Emptied {...props} />
      <SilenceSwitch {...{ value, write, organization, lacksRoute }} added={() => setVersion(version + 1)} />
    </Panel>
  );
}
