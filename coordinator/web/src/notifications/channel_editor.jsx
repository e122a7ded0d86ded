// SPDX-License-Identifier: MIT
// The form of a channel, and beside it the message that its templates produce.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, send } from '../api.js';
import { Field, Problem } from '../form.jsx';
import { Control } from '../forms/controls.jsx';
import { formOf, useSchemas, withForm } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { storeChannels } from './channel_secrets.js';
import { ItemEditor, OrganizationChoice, useSettled } from './receivers.jsx';
/** @import { ControlProps, FormOptions, Json, Schema } from '../forms/types' */
/** @import { Receivers } from './types' */

/** Addresses or numbers, each of which is a secret. The last input adds one. @param {ControlProps} props */
function recipients({ label, error, value, write }) {
  const list = [value || []].flat();
  return [...list, ''].map((x, i) => (
    <Control
      key={i}
      {...(i === 0 && { error, required: true })}
      label={i ? `${label} ${i + 1}` : label}
      schema={{ type: 'string', 'x-secret-only': true }}
      value={x}
      write={(next) => {
        const all = list.toSpliced(i, 1, next ?? '');
        write(all.slice(0, all.findLastIndex(Boolean) + 1));
      }}
    />
  ));
}

/** @param {Json} channel @param {Schema} schema @returns {FormOptions} */
function options(channel, schema) {
  const type = formOf(schema, channel) ?? '',
    { required = [], properties = {} } = withForm(schema, channel);
  const logIn = type === 'email' ? ['user', 'password'] : ['token', 'secret_key', 'client_secret', 'private_key'];
  return {
    first: [...required, ...logIn],
    parts: { channel_message: ['language', 'audience', 'subject', 'text', 'html'] },
    omit: ['formerly', 'headers'], // headers must be a secret, whose text cannot be an object
    controls: properties[type]?.type === 'array' ? { [type]: recipients } : {},
  };
}

/** @param {{ channel: Json, organization: string }} props */
function Preview({ channel: { language, audience, subject, text, html }, organization }) {
  const alerts = useAnswer(() => get('/alerts?state=any&limit=20'), []);
  /** @type {{ case: string, monitor?: { name: string } }[]} */
  const items = alerts.value?.items ?? [];
  const [chosen, choose] = useState(''),
    alert = (items.find((a) => a.case === chosen) ?? items[0])?.case;
  const restricted = organization !== 'default' && (subject || text || html);
  const body = useSettled({ language, audience: restricted ? 'customer' : audience, subject, text, html });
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

/** @param {{ receivers: Receivers, all: Receivers[], reload: () => Promise<void> }} props */
export function ChannelEditor({ receivers, all, reload }) {
  const schema = useSchemas().value?.channel_settings ?? {};
  return (
    <ItemEditor
      {...{ receivers, reload, options }}
      list="channels"
      title={t('s_channels')}
      create={t('channel_new')}
      fresh={{ slack: '' }}
      save={(changed) => storeChannels(receivers, changed)}
      beside={(_, channel) =>
        withForm(schema, channel).properties?.text && <Preview channel={channel} organization={receivers.organization} />
      }
    >
      <p class="quiet">{t('channel_about')}</p>
      <OrganizationChoice {...{ receivers, all }} />
    </ItemEditor>
  );
}
