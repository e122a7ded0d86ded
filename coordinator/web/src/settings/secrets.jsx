// SPDX-License-Identifier: MIT
// Secrets: their names and what uses them. A value can be replaced, but never read.
import { KeyRound, Plus } from 'lucide';
import { useAnswer, useLive } from '../answer.js';
import { Refused, get, may, send, session } from '../api.js';
import { useDraft } from '../draft/draft.js';
import { EditorFrame } from '../draft/frame.jsx';
import { showWarnings } from '../draft/warnings.js';
import { Problem } from '../forms/form.jsx';
import { SchemaForm } from '../forms/schema_form.jsx';
import { moment, number, t } from '../i18n.js';
import { secretsOf } from '../notifications/channel_secrets.js';
import { SENDERS } from '../notifications/contacts.js';
import { shortName } from '../organizations.js';
import { seesAll } from '../pages.js';
import { Do, Table } from '../ui/parts.jsx';
import { go, place, where } from '../place.js';
import { now } from '../store.js';
import { Button } from '../ui/button.jsx';
import { Empty } from '../ui/empty.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
/** @import { Receivers } from '../notifications/types' */
/** @typedef {import('../types').Api<'secret'>} Secret */

const SCHEMA = {
  required: ['name', 'value'],
  properties: { name: { type: 'string' }, value: { type: 'string', maxLength: 65536, 'x-secret': true } },
};

const NAME = /^([a-z0-9][\w.-]*\/)?[a-z0-9][\w.-]{0,63}$/i;

/** Whether the secret NAME exists. A key of one organization may omit that from the name. @param {string} name */
async function exists(name) {
  const limited = session.value?.organizations,
    owner = limited?.length === 1 ? limited[0] : 'default';
  const whole = (/** @type {string} */ x) => (x.includes('/') ? x : `${owner}/${x}`);
  return (await get('/secrets')).items.some((/** @type {Secret} */ s) => whole(s.name) === whole(name));
}

/** NAME is null for a new secret, which must not replace another. @param {{ name: string | null }} props */
function Editor({ name }) {
  const draft = useDraft({
    key: `secrets/${name ?? ''}`,
    first: { name: name ?? '', value: '' },
    schema: SCHEMA,
    async store(x) {
      if (!name && (await exists(x.name))) throw new Refused({ errors: [{ path: 'name', message: t('secret_exists') }] });
      const stored = await send('PUT', `/secrets/${encodeURIComponent(x.name)}`, { value: x.value });
      return showWarnings(stored, { key: `secrets/${x.name}`, subject: x.name });
    },
    saved: () => go('/settings/secrets'),
  });
  const { value: secret, write, refusal } = draft;
  const id = encodeURIComponent(secret.name ?? ''),
    users = useAnswer(async () => (name ? get(`/secrets/${id}`) : null), []).value?.used_by ?? [];
  return (
    <>
      <PageHeader
        title={name ? shortName(name) : t('secret_new')}
        description={users.length > 0 && t('secret_users', { names: users.join(', ') })}
        back={{ href: '/settings/secrets', text: t('secret_title') }}
      />
      <div class="object-form">
        <EditorFrame draft={draft} disabled={!id} back="/settings/secrets">
          <SchemaForm schema={SCHEMA} words="secret" value={secret} {...{ write, refusal }} naming={{ valid: NAME, isNew: !name }} />
        </EditorFrame>
      </div>
    </>
  );
}

export function Secrets() {
  const query = place.value.searchParams,
    editable = may(seesAll() ? 'editor' : 'admin');
  const load = () => Promise.all([get('/secrets'), get('/receivers')]);
  const { value, error, replace } = useLive(load, [`${query}`]);
  if (!value) return error ? <Problem error={error} /> : <Loading />;
  /** @type {[{ items: Secret[] }, { items: Receivers[] }]} */
  const [{ items }, receivers] = value;
  if (editable && (query.has('new') || query.has('edit'))) return <Editor name={query.get('edit')} />;
  /** The channels and senders that use the secret NAME. @param {string} name */
  const users = (name) => {
    const uses = (/** @type {object} */ item) => secretsOf([item]).includes(name);
    return receivers.items.flatMap((r) =>
      [...r.channels.filter(uses).map((c) => c.name), ...r.senders.filter(uses).map((s) => t(SENDERS[s.name].title))].map((user) =>
        shortName(`${r.organization}/${user}`),
      ),
    );
  };
  return (
    <>
      <PageHeader title={t('secret_title')} description={t('secret_about')}>
        {editable && (
          <Button primary icon={Plus} href={where({ new: '1' })}>
            {t('secret_new')}
          </Button>
        )}
      </PageHeader>
      <Problem error={error} />
      {items.length === 0 && <Empty icon={KeyRound} title={t('none_yet')} />}
      {items.length > 0 && (
        <Table
          items={items}
          heads={['f_name', 'monitors', 'secret_channels', 'v_changed']}
          id={(s) => s.name}
          row={(s) => [
            shortName(s.name),
            number(s.monitors),
            users(s.name).join(', ') || '–',
            moment(s.changed_at, now.value),
            editable && (
              <span class="row-actions">
                <Button href={where({ edit: s.name })}>{t('secret_replace')}</Button>
                <Do
                  sure
                  text={t('remove')}
                  act={() =>
                    send('DELETE', `/secrets/${encodeURIComponent(s.name)}`)
                      .then(load)
                      .then(replace)
                  }
                />
              </span>
            ),
          ]}
        />
      )}
    </>
  );
}
