// SPDX-License-Identifier: MIT
import { t } from '../i18n.js';
import { Button } from '../ui/button.jsx';
import { Copy } from '../ui/copy.jsx';
import { Field } from '../ui/field.jsx';
import { PlainForm } from '../ui/form.jsx';

/**
 * The key that an invitation has created. Password managers offer to save a form with a user name and a password when it is submitted.
 * Some of them ignore read-only fields, so these can be edited, to no effect.
 * @param {{ name: string, secret: string, done: () => void }} props
 */
export const NewKey = ({ name, secret, done }) => (
  <PlainForm method="post" submit={() => void done()}>
    <p role="status" class="field">
      {t('invitation_key')}
    </p>
    <Field label={t('f_name')} value={name}>
      {(attributes) => <input {...attributes} name="username" autocomplete="username" defaultValue={name} />}
    </Field>
    <Field label={t('key')} value={secret}>
      {(attributes) => <input {...attributes} name="key" type="password" autocomplete="new-password" defaultValue={secret} />}
    </Field>
    <div class="field">
      <Copy text={secret} />
    </div>
    <Button primary type="submit">
      {t('invitation_continue')}
    </Button>
  </PlainForm>
);
