// SPDX-License-Identifier: MIT
// The form of a channel, and beside it the message that its templates produce.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, send } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { textAt, useSchemas, withForm } from '../forms/schemas.js';
import { useSettled } from '../forms/settled.js';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { Field } from '../ui/field.jsx';
import { channelFields } from './channel_fields.jsx';
import { storeWithSecrets } from './channel_secrets.js';
import { TestDraft } from './channel_trial.jsx';
import { ItemEditor } from './item_editor.jsx';
import { OrganizationChoice } from './receivers.jsx';
/** @import { JsonObject } from '../forms/types' */
/** @import { ChannelState, Receivers } from './types' */

/** @param {{ channel: import('../types').Input<'template_preview'> & { customer?: boolean }, organization: string }} props */
function Preview({ channel: { customer, language, audience, subject, text, html }, organization }) {
  const alerts = useAnswer(() => get('/alerts?state=any&limit=20'), []);
  const items = alerts.value?.items ?? [];
  const [chosen, choose] = useState(''),
    alert = (items.find((a) => a.case === chosen) ?? items[0])?.case;
  const restricted = customer || (organization !== 'default' && (subject || text || html));
  const body = useSettled({ language, audience: restricted ? /** @type {const} */ ('customer') : audience, subject, text, html });
  const { value, error } = useAnswer(async () => alert && send('POST', `/alerts/${alert}/preview`, body), [alert, body]);
  return (
    <section class="beside fields" aria-labelledby="preview">
      <h2 id="preview">{t('channel_preview')}</h2>
      <Problem error={alerts.error || error} />
      {alerts.value && !alert && <p class="quiet">{t('channel_no_alert')}</p>}
      {alert && (
        <Field
          label={t('channel_alert')}
          options={items.map((a) => ({ value: a.case, text: `${a.case} ${a.monitor?.name ?? ''}` }))}
          value={alert}
          write={choose}
        />
      )}
      {alert && value && !error && <pre class="message">{[value.subject, value.text, value.html].filter(Boolean).join('\n\n')}</pre>}
    </section>
  );
}

/** The address behind each secret that is a recipient of the channel STORED. @param {Receivers} receivers @param {JsonObject | undefined} stored */
function useAddresses(receivers, stored) {
  const { value } = useAnswer(async () => stored && get('/channels'), [receivers, stored]);
  /** @type {ChannelState | undefined} */
  const state = value?.items.find((/** @type {ChannelState} */ c) => c.name === `${receivers.organization}/${stored?.name}`);
  const secrets = [stored?.[state?.type ?? '']].flat().map((x) => textAt(x, 'secret'));
  return new Map(state?.recipients?.flatMap((address, i) => (secrets[i] ? [[secrets[i], address]] : [])));
}

/** @param {import('./receivers.jsx').Props & { all?: Receivers[], dialog?: import('./item_editor.jsx').InDialog }} props */
export function ChannelEditor({ receivers, all = [], reload, dialog }) {
  const schemas = useSchemas().value,
    schema = schemas?.channel_settings ?? {};
  const { organization, channels, senders } = receivers,
    stored = dialog ? undefined : channels.find((c) => c.name === place.value.searchParams.get('edit'));
  const [separate, setSeparate] = useState(false);
  const context = {
    stored,
    senders,
    separate,
    makeSeparate: () => setSeparate(true),
    addresses: useAddresses(receivers, stored),
    kinds: schemas?.alert?.properties?.kind?.enum ?? [],
  };
  return (
    <ItemEditor
      {...{ receivers, reload, dialog }}
      list="channels"
      title={t('s_channels')}
      create={t('channel_new')}
      fresh={{ slack: '' }}
      options={({ draft }) => channelFields(draft.value, schema, context)}
      save={storeWithSecrets}
      tools={({ draft, at }) => <TestDraft {...{ draft, organization, at }} />}
      beside={(channel) => withForm(schema, channel).properties?.text && <Preview {...{ channel, organization }} />}
    >
      {!stored && <p class="quiet">{t('channel_about')}</p>}
      {!stored && <OrganizationChoice {...{ receivers, all }} />}
    </ItemEditor>
  );
}
