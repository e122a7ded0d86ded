// SPDX-License-Identifier: MIT
// The keys that no person holds: those of programs, and those of wall screens.
import { Plus } from 'lucide';
import { useState } from 'preact/hooks';
import { send } from '../api.js';
import { Copy } from '../ui/copy.jsx';
import { Form, useRefusal } from '../forms/form.jsx';
import { Control } from '../forms/controls.jsx';
import { t } from '../i18n.js';
import { severalOrganizations } from '../organizations.js';
import { Do, Table } from '../ui/parts.jsx';
import { Button } from '../ui/button.jsx';
import { Dialog, DialogActions } from '../ui/dialog.jsx';
import { Field } from '../ui/field.jsx';
import { Panel } from '../ui/panel.jsx';
import { InviteDialog } from './invitations.jsx';
import { accessWords, when } from './list.jsx';
import { roleOptions } from './roles.js';
import { RoleMenu, lossWords } from './team.jsx';
/** @import { Access } from './list.jsx' */

/** @type {Pick<import('../types').Input<'key'>, 'name' | 'role' | 'organization'>} */
const EMPTY = { name: '', role: 'viewer' };

/** @param {{ close: () => void }} props */
function NewKey({ close }) {
  const [key, setKey] = useState(EMPTY),
    [secret, setSecret] = useState(''),
    refusal = useRefusal();
  /** @param {keyof typeof EMPTY} name */
  const field = (name) => ({
    value: key[name] ?? '',
    write: (/** @type {unknown} */ x) => setKey({ ...key, [name]: x }),
    error: refusal.say(name),
  });
  return (
    <Dialog title={t('new_key')} onClose={close}>
      {secret ? (
        <>
          <p role="status">{t('secret_once')}</p>
          <Copy text={secret} />
          <DialogActions>
            <Button primary onClick={close}>
              {t('invite_done')}
            </Button>
          </DialogActions>
        </>
      ) : (
        <Form refusal={refusal} submit={() => send('POST', '/keys', key).then((made) => setSecret(made.secret ?? ''))}>
          <Field label={t('f_name')} required {...field('name')} />
          <Field label={t('role')} hint={t('invite_roles')} options={roleOptions()} {...field('role')} />
          {severalOrganizations.value && (
            <Control
              label={t('keys_organization')}
              hint={t('all_organizations')}
              schema={{ type: 'string', 'x-refers-to': 'organization' }}
              {...field('organization')}
              value={key.organization}
            />
          )}
          <DialogActions onCancel={close}>
            <Button primary type="submit">
              {t('make')}
            </Button>
          </DialogActions>
        </Form>
      )}
    </Dialog>
  );
}

/** @param {{ id: string, title: string, about: string, add: string, access: Access, dialog: (close: () => void) => import('preact').ComponentChildren, children: import('preact').ComponentChildren }} props */
function Section({ id, title, about, add, access, dialog, children }) {
  const [isOpen, setOpen] = useState(false);
  const button = (
    <Button icon={Plus} onClick={() => setOpen(true)}>
      {add}
    </Button>
  );
  const close = () => {
    setOpen(false);
    access.refresh();
  };
  return (
    <Panel flush={Boolean(children)} {...{ id, title }} description={about} actions={button}>
      {children}
      {isOpen && dialog(close)}
    </Panel>
  );
}

/** @param {{ access: Access }} props */
export function Keys({ access }) {
  const keys = access.keys.filter((k) => k.holder === 'program'),
    { refresh } = access;
  return (
    <Section
      id="keys"
      title={t('keys_title')}
      about={t('keys_about')}
      add={t('new_key')}
      access={access}
      dialog={(close) => <NewKey close={close} />}
    >
      {keys.length > 0 && (
        <Table
          items={keys}
          heads={['f_name', 'role', 'used']}
          id={(k) => k.id}
          row={(k) => [
            k.name,
            <span key="role" class="cluster">
              <RoleMenu of={k} refresh={refresh} /> <small>{accessWords(k)}</small>
            </span>,
            when(k.used_at),
            <Do
              sure
              key="remove"
              text={t('remove')}
              consequence={lossWords(k)}
              act={() => send('DELETE', `/keys/${k.id}`).then(refresh)}
            />,
          ]}
        />
      )}
    </Section>
  );
}

/** @param {{ access: Access }} props */
export function Screens({ access }) {
  const screens = [
    ...access.keys
      .filter((k) => k.holder === 'screen')
      .map((k) => ({ ...k, state: when(k.used_at), remove: () => send('DELETE', `/keys/${k.id}`) })),
    ...access.invitations
      .filter((i) => i.wall)
      .map((i) => ({ ...i, state: t('invite_open', { at: when(i.until) }), remove: () => send('DELETE', `/invitations/${i.id}`) })),
  ];
  const dialog = (/** @type {() => void} */ close) => <InviteDialog first={{ name: '', wall: true }} close={close} />;
  return (
    <Section id="screens" title={t('screens_title')} about={t('screens_about')} add={t('invite_wall')} {...{ access, dialog }}>
      {screens.length > 0 && (
        <Table
          items={screens}
          heads={['f_name', 'used']}
          id={(s) => s.id}
          row={(s) => [
            [s.name, accessWords(s)].filter(Boolean).join(' · '),
            s.state,
            <Do sure key="remove" text={t('remove')} act={() => s.remove().then(access.refresh)} />,
          ]}
        />
      )}
    </Section>
  );
}
