// SPDX-License-Identifier: MIT
// Which fields the form of a channel shows, and the inputs for those that are stored as secrets.
import { CHANNEL_TYPES, PAGER, PUSHOVER } from '../forms/channel_types.js';
import { Control } from '../forms/controls.jsx';
import { Picker } from '../forms/picker.jsx';
import { REDACTED, formOf, isGeneratedSecret, textAt, withForm } from '../forms/schemas.js';
import { has, t } from '../i18n.js';
import { maySetSecrets } from '../pages.js';
import { Field } from '../ui/field.jsx';
/** @import { ControlProps, FormOptions, JsonObject, Schema } from '../forms/types' */

/**
 * STORED is the channel before the changes, and ADDRESSES has the recipient behind each of its secrets. SENDERS are those of the
 * organization. SEPARATE: the user wants an account other than the sender's.
 * @typedef {{ stored?: JsonObject, addresses: Map<string, string>, kinds: string[], senders: JsonObject[], separate: boolean, makeSeparate: () => void }} Context
 */

const TWILIO = { sender: 'twilio', key: 'account', logIn: ['token'] };
/** The types that take their account from a sender, unless they have KEY. @type {Record<string, { sender: string, key: string, logIn: string[] }>} */
const ACCOUNTS = { email: { sender: 'email', key: 'server', logIn: ['user', 'password'] }, sms: TWILIO, phone: TWILIO };

/** The fields that have no effect with the other values of CHANNEL. @param {string} type @param {JsonObject} channel */
function unused(type, channel) {
  if (type === 'webhook')
    return channel.format === PAGER.format ? ['digest', 'mass_flips'] : ['actions', 'incidents', 'language', 'audience'];
  if (type === 'sms' || type === 'phone') return ['page_title', ...(CHANNEL_TYPES[type]?.unused ?? [])];
  if (type !== 'email') return CHANNEL_TYPES[type]?.unused ?? [];
  const google = ['refresh_token', 'service_account', 'private_key'];
  if (!channel.oauth) return ['tenant', 'client_id', 'client_secret', 'auth_url', ...google];
  return ['password', 'auth', ...(channel.oauth === 'google' ? ['tenant'] : google)];
}

/** Addresses or numbers. The last input adds one. Whoever may not set secrets chooses among the stored ones. @param {Context} c */
const recipients =
  ({ addresses }) =>
  (/** @type {ControlProps} */ { label, error, value, write, organization }) => {
    const list = [value || []].flat();
    return [...list, ''].map((x, i) => {
      const isText = maySetSecrets() && (!x.secret || addresses.has(x.secret));
      return (
        <Control
          key={i}
          organization={organization}
          {...(i === 0 && { error, required: true })}
          label={i ? `${label} ${i + 1}` : label}
          hint={isText ? undefined : addresses.get(x.secret)}
          schema={{ type: 'string', 'x-secret-only': !isText }}
          value={isText && x.secret ? addresses.get(x.secret) : x}
          write={(next) => {
            const all = list.toSpliced(i, 1, next ?? '');
            write(all.slice(0, all.findLastIndex(Boolean) + 1));
          }}
        />
      );
    });
  };

/** The generated name of a secret means nothing to the user, so the input only says that a value is stored. @param {unknown} stored */
const credential = (stored) => (/** @type {ControlProps} */ props) => (
  <Control
    {...props}
    value={textAt(props.value, 'secret') === textAt(stored, 'secret') ? REDACTED : props.value}
    write={(next) => props.write(next === REDACTED ? stored : next)}
  />
);

/** The controls for the generated secrets of a STORED channel or sender. @param {JsonObject} [stored] */
export const credentialControls = (stored = {}) =>
  Object.fromEntries(Object.entries(stored).flatMap(([key, x]) => (isGeneratedSecret(textAt(x, 'secret')) ? [[key, credential(x)]] : [])));

/** Two inputs for the body of a Pushover channel, which is stored as one secret. @param {ControlProps} props */
const PushoverKeys = ({ value, write, error }) =>
  ['token', 'user'].map((key, i) => (
    <Control
      key={key}
      required
      label={t(i ? 'channel_pushover_user' : 'channel_pushover_token')}
      error={i ? undefined : error}
      schema={{ type: 'string' }}
      value={value?.[key]}
      write={(text) => write({ ...value, [key]: text })}
    />
  ));

/** @param {Context} c */
const kindPicker =
  ({ kinds }) =>
  (/** @type {ControlProps} */ props) => (
    <Field {...props}>
      {(attributes) => (
        <Picker
          multiple
          {...{ attributes, label: props.label, value: props.value, write: props.write }}
          options={[
            ...kinds.map((x) => ({ value: x, text: has(`k_${x}`) ? t(`k_${x}`) : x })),
            { value: 'coordinator', text: t('channel_coordinator') },
          ]}
        />
      )}
    </Field>
  );

/** Takes the place of the account's fields. @param {Context} c @param {JsonObject} sender */
const senderNote = (c, sender) => () => (
  <p class="sender">
    <bdi>{t(sender.name === 'email' ? 'channel_by_email' : 'channel_by_twilio', { from: String(sender.from) })}</bdi>{' '}
    <button type="button" onClick={c.makeSeparate}>
      {t('channel_separate')}
    </button>
  </p>
);

/** @param {JsonObject} channel @param {Schema} schema @param {Context} c @returns {FormOptions} */
export function channelFields(channel, schema, c) {
  const type = formOf(schema, channel) ?? '',
    { required = [], properties = {} } = withForm(schema, channel);
  const account = ACCOUNTS[type],
    sender = account && !c.separate && !channel[account.key] && c.senders.find((s) => s.name === account.sender);
  const inherited = sender ? [...Object.keys(sender), ...account.logIn, 'tls', 'auth', 'oauth'] : [];
  const hidden = [...unused(type, channel), ...inherited].filter((key) => !channel[key] && key !== 'name' && key !== account?.key);
  /** @type {FormOptions['controls']} */
  const controls = { language: InheritedLanguage, kinds: kindPicker(c), ...credentialControls(c.stored) };
  if (properties[type]?.type === 'array') controls[type] = recipients(c);
  if (sender) controls[account.key] = senderNote(c, sender);
  const isPushover = channel.format === PUSHOVER.format;
  if (isPushover && maySetSecrets() && typeof channel.body !== 'string' && !textAt(channel.body, 'secret') && !c.stored?.body)
    controls.body = PushoverKeys;
  return {
    first: [
      ...required,
      ...(isPushover ? ['body'] : []),
      ...(channel.format === PAGER.format ? ['incidents', 'body', 'actions'] : []),
      ...(account?.logIn ?? ['token', 'secret_key', 'client_secret', 'private_key']),
    ],
    parts: { channel_message: ['language', 'audience', 'page_title', 'subject', 'text', 'html'] },
    omit: ['formerly', 'headers', ...(channel.customer ? ['audience', 'page_title'] : []), ...hidden], // headers must be a secret, whose text cannot be an object
    controls,
  };
}

/** Without a language, the sender's or the organization's applies, and not the schema's default. @param {ControlProps} props */
export const InheritedLanguage = (props) => <Control {...props} schema={{ ...props.schema, default: undefined }} />;
