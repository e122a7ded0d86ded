// SPDX-License-Identifier: MIT
// What is stored about a person, and erasing it.
import { useState } from 'preact/hooks';
import { get, send } from '../api.js';
import { Form, useRefusal } from '../forms/form.jsx';
import { t } from '../i18n.js';
import { Do } from '../ui/parts.jsx';
import { Button } from '../ui/button.jsx';
import { Field } from '../ui/field.jsx';
import { Panel } from '../ui/panel.jsx';
/** @import { Person } from './types' */

export function PersonalData() {
  const [name, write] = useState(''),
    [person, show] = useState(/** @type {Person | null} */ (null)),
    refusal = useRefusal();
  const find = (/** @type {string} */ who) => get(`/people/${encodeURIComponent(who)}`).then(show, refusal.fail);
  /** @param {string} who */
  const forget = async (who) => {
    await send('DELETE', `/people/${encodeURIComponent(who)}`);
    await find(who);
    return t('person_forgotten');
  };
  return (
    <Panel id="person" title={t('person_data')}>
      <Form refusal={refusal} submit={() => find(name)}>
        <Field label={t('person_name')} hint={t('person_hint')} required value={name} write={write} />
        <Button type="submit">{t('person_show')}</Button>
      </Form>
      {person && (
        <div key={person.name}>
          <p role="status">
            {t('person_found', {
              name: person.name,
              n: person.registered.length,
              alerts: person.alerts.length,
              changes: person.changes.length,
            })}
          </p>
          <details>
            <summary>JSON</summary>
            <pre>{JSON.stringify(person, null, 2)}</pre>
          </details>
          <p>
            <Do sure text={t('person_forget')} act={() => forget(person.name)} />
          </p>
        </div>
      )}
    </Panel>
  );
}
