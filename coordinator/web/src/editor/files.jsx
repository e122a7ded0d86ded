// SPDX-License-Identifier: MIT
// Export and apply of files, and the defaults of an organization's monitors.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, may, send, unlessChanged } from '../api.js';
import { Field, Form, PATIENCE_MS, Problem, useRefusal } from '../form.jsx';
import { SourceNotice, getAll } from '../forms/object_page.jsx';
import { SchemaForm } from '../forms/schema_form.jsx';
import { loadSchemas, useSchemas, writable } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { Do } from '../parts.jsx';
import { PARTS } from './fields.jsx';
import { Plan, YamlText, format, withParsed } from './yaml.jsx';
/** @import { Json } from '../forms/types' */

/** Lists are converted in parts of about this many characters, because the size of a request is limited. */
const PART_LENGTH = 50000;

/** @param {string} name @param {unknown[]} items */
async function formatList(name, items) {
  let text = `${name}:\n`,
    part = [],
    length = 0;
  for (const [i, item] of items.entries()) {
    part.push(item);
    length += JSON.stringify(item).length;
    if (i + 1 < items.length && length + JSON.stringify(items[i + 1]).length < PART_LENGTH) continue;
    text += (await format(part)).replace(/\n\.{3}\n$/, '\n'); // the marker would end the document
    part = [];
    length = 0;
  }
  return items.length ? text : `${name}: []\n`;
}

/** @param {string} organization empty: all */
async function download(organization) {
  const query = organization && `organization=${encodeURIComponent(organization)}`,
    schema = (await loadSchemas()).monitor;
  /** @type {Json[]} */
  const stored = await getAll(`/monitors?limit=500&${query}`);
  const monitors = stored
    .map((m) => ({ name: m.name, ...writable(schema, m) }))
    .sort((a, b) => `${a.organization}/${a.name}`.localeCompare(`${b.organization}/${b.name}`, 'en'));
  let text = '';
  for (const [name, items] of Object.entries({ ...(await get(`/export?${query}`)), monitors })) text += await formatList(name, items);
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'application/yaml' }));
  link.download = `${organization || 'quorate'}.yml`;
  link.click();
  URL.revokeObjectURL(link.href);
}

function Apply() {
  const [text, write] = useState(''),
    [plan, show] = useState(/** @type {{ text: string, items: Json[], done: boolean } | null} */ (null)),
    [busy, work] = useState(false),
    refusal = useRefusal();
  /** @param {boolean} done */
  const run = (done) => {
    work(true);
    show(null);
    withParsed({ text, file: true }, (lists) => send('POST', '/apply', { ...lists, dry_run: !done }, PATIENCE_MS))
      .then(({ items, objects }) => show({ text, items: [...objects, ...items], done }), refusal.fail)
      .finally(() => work(false));
  };
  const current = plan?.text === text ? plan : null;
  return (
    <section aria-labelledby="apply">
      <h2 id="apply">{t('files_apply')}</h2>
      <Form refusal={refusal} submit={() => run(false)}>
        <label class="field">
          {t('files_open')}
          <input type="file" accept=".yml,.yaml,.json" onChange={(event) => event.currentTarget.files?.[0]?.text().then(write)} />
        </label>
        <YamlText text={text} write={write} hint={t('files_apply_hint')} />
        <p class="tools">
          <button type="submit" disabled={busy || !text}>
            {t('editor_dry_run')}
          </button>
          <button
            type="button"
            class="main"
            disabled={!current || current.done || current.items.every((x) => x.kind === 'unchanged')}
            onClick={() => run(true)}
          >
            {t('files_apply')}
          </button>
        </p>
        {current && <Plan items={current.items} done={current.done} />}
      </Form>
    </section>
  );
}

/** @param {{ name: string }} props */
function Defaults({ name }) {
  const path = encodeURIComponent(name);
  const { value: stored, replace, error } = useAnswer(() => get(`/organizations/${path}`), []);
  const schemas = useSchemas().value,
    [edited, write] = useState(/** @type {Json} */ (null)),
    [saved, mark] = useState(false),
    refusal = useRefusal();
  if (!stored || !schemas) return <Problem error={error} />;
  const value = edited ?? stored.defaults ?? {};
  const save = () =>
    send('PUT', `/organizations/${path}`, { ...writable(schemas.organization, stored), defaults: value }, undefined, unlessChanged(stored))
      .then(replace)
      .then(() => {
        write(null);
        mark(true);
      }, refusal.fail);
  return (
    <Form refusal={refusal} submit={save}>
      <SourceNotice source={stored.source} />
      <SchemaForm
        {...{ value, write, refusal }}
        schema={{ ...schemas.monitor, required: [] }}
        words="monitor"
        at="defaults"
        first={['interval', 'timeout']}
        parts={PARTS}
        omit={['name', 'type', 'target', 'external_id', 'organization', 'steps']}
      />
      <p class="tools">
        <button type="submit" class="main">
          {t('save')}
        </button>
        <span role="status">{saved && !edited && t('saved')}</span>
      </p>
    </Form>
  );
}

export function Files() {
  const { value: organizations, error } = useAnswer(() => getAll('/organizations'), []);
  const [exported, choose] = useState(''),
    [chosen, chooseDefaults] = useState('');
  const options = organizations?.map(({ name }) => ({ value: name, text: name })) ?? [],
    owner = chosen || options[0]?.value;
  return (
    <>
      <h1>{t('files_title')}</h1>
      <Problem error={error} />
      <section aria-labelledby="export">
        <h2 id="export">{t('files_export')}</h2>
        <p>{t('files_export_hint')}</p>
        {options.length > 1 && (
          <Field label={t('organization')} options={[{ value: '', text: t('files_all') }, ...options]} value={exported} write={choose} />
        )}
        <Do text={t('files_download')} act={() => download(exported)} />
      </section>
      {may('editor') && <Apply />}
      {may('operator') && owner && (
        <section aria-labelledby="defaults">
          <h2 id="defaults">{t('files_defaults')}</h2>
          <p>{t('files_defaults_hint')}</p>
          <Field label={t('files_defaults_of')} options={options} value={owner} write={chooseDefaults} />
          <Defaults key={owner} name={owner} />
        </section>
      )}
    </>
  );
}
