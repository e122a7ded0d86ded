// SPDX-License-Identifier: MIT
// The form of an on-call schedule. People who do not exist yet are typed into it, and are stored together with it.
import { may, present } from '../api.js';
import { Control } from '../forms/controls.jsx';
import { namesOf } from '../forms/identifier.js';
import { InheritedZone } from '../forms/inherited_zone.jsx';
import { zoneToWrite } from '../forms/time_zones.js';
import { t } from '../i18n.js';
import { timeZoneOf } from '../organizations.js';
import { invite } from '../people/invitations.jsx';
import { useAccess } from '../people/list.jsx';
import { Choices, Field } from '../ui/field.jsx';
import { showError } from '../ui/messages.js';
import { canSend } from './contacts.js';
import { takenNames } from './document.js';
import { ItemEditor } from './item_editor.jsx';
import { useMissingSenders } from './senders.jsx';
/** @import { ControlProps, JsonObject } from '../forms/types' */
/** @import { InDialog, Item } from './item_editor.jsx' */
/** @import { Contact, Receivers } from './types' */

/** @typedef {{ title: string, email: string }} Row */

/** @param {JsonObject} value */
const rowsOf = (value) => /** @type {Row[]} */ (value.new_people ?? []);
/** @param {Row} row */
const isFilled = (row) => Boolean(row.title || row.email);

/** The people of the filled rows in VALUE, with their identifiers. @param {Receivers} r @param {JsonObject} value @returns {Contact[]} */
function newPeople(r, value) {
  const taken = [...takenNames(r, 'people'), String(value.name)];
  return rowsOf(value)
    .filter(isFilled)
    .map(({ title, email }) => {
      const local = namesOf(email.split('@')[0], { fallback: 'person' }).name,
        names = namesOf(title, { fallback: local, taken });
      taken.push(names.name);
      return { ...names, email: email || undefined };
    });
}

/** @param {Receivers} latest @param {JsonObject} value @returns {[Receivers, JsonObject]} */
function expand(latest, value) {
  const { new_people: _, invited: _invited, ...rota } = value,
    people = newPeople(latest, value);
  return [
    { ...latest, people: [...latest.people, ...people] },
    { ...rota, members: [rota.members ?? [], people.map((p) => p.name)].flat() },
  ];
}

/** One empty row follows the filled ones. @param {{ receivers: Receivers, item: Item }} props */
function NewPeople({ receivers, item: { draft, sent } }) {
  const rows = rowsOf(draft.value),
    people = newPeople(receivers, draft.value);
  /** @param {number} i @param {Row} row */
  const write = (i, row) => {
    const all = rows.toSpliced(i, 1, row);
    draft.write({ ...draft.value, new_people: all.slice(0, all.findLastIndex(isFilled) + 1) });
  };
  return [...rows, { title: '', email: '' }].map((row, i) => {
    const n = rows.slice(0, i).filter(isFilled).length,
      error = (/** @type {string} */ key) => (isFilled(row) ? draft.refusal.say(`people[${sent.people.length + n}].${key}`) : undefined);
    return (
      <div key={i} class="new-person">
        <Field
          label={t('rota_person_name', { n: i + 1 })}
          hint={isFilled(row) ? t('name_identifier', { name: people[n].name }) : undefined}
          value={row.title}
          write={(title) => write(i, { ...row, title })}
          error={error('title')}
        />
        <Field
          label={t('rota_person_email', { n: i + 1 })}
          value={row.email}
          write={(email) => write(i, { ...row, email })}
          error={error('email')}
        />
      </div>
    );
  });
}

/** @param {JsonObject} value */
const invitedOf = (value) => /** @type {string[]} */ (value.invited ?? []);

/** The people of the schedule VALUE, stored or new. @param {Receivers} r @param {JsonObject} value */
const peopleOf = (r, value) => [...r.people.filter((p) => [value.members].flat().includes(p.name)), ...newPeople(r, value)];

/** Offers a login to the members who have none. @param {{ receivers: Receivers, item: Item }} props */
function Invite({ receivers, item: { draft } }) {
  const { keys, invitations } = useAccess(receivers),
    logins = [...keys, ...invitations].map((login) => login.person);
  const options = peopleOf(receivers, draft.value)
    .filter((p) => !logins.includes(`${receivers.organization}/${p.name}`))
    .map((p) => ({ value: p.name, text: p.title ?? p.name }));
  return options.length > 0 ? (
    <Choices
      label={t('rota_invite')}
      options={options}
      chosen={invitedOf(draft.value)}
      write={(invited) => draft.write({ ...draft.value, invited })}
    />
  ) : null;
}

/** The schedule is stored by now, so the form must close even if an invitation fails. @param {Receivers} r @param {JsonObject} value */
async function inviteChosen(r, value) {
  for (const { name, title } of peopleOf(r, value).filter((p) => invitedOf(value).includes(p.name)))
    await invite({ name: title ?? name, owner: name, role: 'responder', organizations: [r.organization] }).catch(showError);
}

/** The Monday of this week. */
function monday() {
  const today = new Date(present());
  return new Date(today.getFullYear(), today.getMonth(), today.getDate() - ((today.getDay() + 6) % 7)).toLocaleDateString('sv'); // YYYY-MM-DD
}

/** @param {import('./receivers.jsx').Props & { dialog?: InDialog }} props */
export function RotaEditor({ receivers, reload, dialog }) {
  const senders = useMissingSenders({ receivers, reload }, ['email']);
  /** @param {Item} item */
  const options = (item) => ({
    first: ['name', 'members', 'turn', 'from', 'at', 'zone'],
    omit: ['exceptions'],
    controls: {
      members: (/** @type {ControlProps} */ props) => (
        <>
          <Control {...props} />
          {canSend(receivers, 'email') ? <NewPeople {...{ receivers, item }} /> : senders.offer}
          {may('admin') && <Invite {...{ receivers, item }} />}
        </>
      ),
      zone: (/** @type {ControlProps} */ props) => <InheritedZone {...props} />,
      from: (/** @type {ControlProps} */ { write, ...props }) => (
        <Field {...props}>
          {(attributes) => (
            <input
              {...attributes}
              type="date"
              value={String(props.value ?? '')}
              onInput={(e) => write(e.currentTarget.value || undefined)}
            />
          )}
        </Field>
      ),
    },
  });
  const zone = zoneToWrite(timeZoneOf(receivers.organization));
  return (
    <>
      <ItemEditor
        {...{ receivers, reload, dialog, options, expand }}
        after={(value) => inviteChosen(receivers, value)}
        list="rotas"
        title={t('rota_title')}
        create={t('rota_new')}
        fresh={{ from: monday(), ...(zone && { zone }) }}
      />
      {senders.dialog}
    </>
  );
}
