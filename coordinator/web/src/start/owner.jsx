// SPDX-License-Identifier: MIT
// The first step of a new installation: its owner becomes a person with a login, by an invitation that is accepted at once.
import { useState } from 'preact/hooks';
import { may, send } from '../api.js';
import { Form, useRefusal } from '../forms/form.jsx';
import { namesOf } from '../forms/identifier.js';
import { t } from '../i18n.js';
import { NewKey } from '../login/new_key.jsx';
import { Stay } from '../login/stay.jsx';
import { confirmChange } from '../notifications/consequences.jsx';
import { canSend } from '../notifications/contacts.js';
import { read, store, takenNames, warnOf } from '../notifications/document.js';
import { useMissingSenders } from '../notifications/senders.jsx';
import { go, place } from '../place.js';
import { Button } from '../ui/button.jsx';
import { Dialog, DialogActions } from '../ui/dialog.jsx';
import { Field } from '../ui/field.jsx';
/** @import { Props } from '../notifications/receivers.jsx' */

/** Returns the identifier of the person. A repeated attempt finds the one that it has stored. @param {string} organization @param {string} name @param {string} email */
async function storePerson(organization, name, email) {
  const latest = await read(organization),
    known = latest.people.find((p) => p.email === email && (p.title ?? p.name) === name);
  if (known) return known.name;
  const person = {
      ...namesOf(name, { fallback: namesOf(email.split('@')[0], { fallback: 'owner' }).name, taken: takenNames(latest, 'people') }),
      email,
    },
    changed = { ...latest, people: [...latest.people, person] };
  await confirmChange(changed);
  warnOf(await store(changed), changed);
  return person.name;
}

/** @param {Props} props */
function Owner({ receivers, reload }) {
  const [name, setName] = useState(''),
    [email, setEmail] = useState(''),
    [stay, setStay] = useState(true),
    [key, setKey] = useState(''),
    refusal = useRefusal(),
    senders = useMissingSenders({ receivers, reload }, ['email']);
  const create = async () => {
    const owner = email ? await storePerson(receivers.organization, name, email) : undefined;
    const { url = '' } = await send('POST', '/invitations', { name, owner, role: 'admin', valid: '5m' });
    const { secret = '' } = await send('POST', '/invitation/accept', { secret: url.split('#invitation=')[1], stay });
    setKey(secret);
  };
  // The cookie belongs to the new key by then, so the page is loaded again.
  const close = () => (key ? location.replace('/') : go('/', true));
  return (
    <>
      <Dialog title={key ? t('yours', { name }) : t('step_owner')} onClose={close}>
        {key ? (
          <NewKey name={name} secret={key} done={close} />
        ) : (
          <Form refusal={refusal} submit={create}>
            <Field label={t('owner_name')} required value={name} write={setName} error={refusal.say('name')} />
            {canSend(receivers, 'email') ? (
              <Field
                label={t('owner_email')}
                value={email}
                write={setEmail}
                error={refusal.say(`people[${receivers.people.length}].email`)}
              />
            ) : (
              <>
                <p>{t('owner_reach')}</p>
                {senders.offer}
              </>
            )}
            <Stay stay={stay} write={setStay} />
            <DialogActions onCancel={close}>
              <Button primary type="submit">
                {t('owner_create')}
              </Button>
            </DialogActions>
          </Form>
        )}
      </Dialog>
      {senders.dialog}
    </>
  );
}

/** Open while the address has ?owner. @param {Props} props */
export const OwnerDialog = (props) => (may('admin') && place.value.searchParams.has('owner') ? <Owner {...props} /> : null);
