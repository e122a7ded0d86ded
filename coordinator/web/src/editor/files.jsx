// SPDX-License-Identifier: MIT
// Export and apply of files, and the defaults of an organization's monitors.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, getAll, may, send, unlessChanged } from '../api.js';
import { useDraft } from '../draft/draft.js';
import { EditorFrame } from '../draft/frame.jsx';
import { awaitFirstResults } from '../draft/first_results.js';
import { PATIENCE_MS, Problem } from '../forms/form.jsx';
import { SourceNotice } from '../forms/object_page.jsx';
import { SchemaForm } from '../forms/schema_form.jsx';
import { loadSchemas, useSchemas, writable } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { Do } from '../ui/parts.jsx';
import { Field } from '../ui/field.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Panel } from '../ui/panel.jsx';
import { PARTS } from './options.js';
import { Plan, YamlText, format, withParsed } from './yaml.jsx';
/** @import { Schema } from '../forms/types' */
/** @import { Input, Organization } from '../types' */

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
  const stored = await getAll(`/monitors?limit=500&${query}`);
  const monitors = stored
    .map((m) => Object.assign({ name: m.name }, writable(schema, m)))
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
  const [applied, mark] = useState(''),
    [plan, show] = useState(/** @type {{ text: string, items: import('./yaml.jsx').Planned[], done: boolean } | null} */ (null));
  /** @param {string} text @param {boolean} done */
  const apply = async (text, done) => {
    show(null);
    const { items, objects } = await withParsed({ text, file: true }, (/** @type {Input<'apply'>} */ lists) =>
      send('POST', '/apply', { ...lists, dry_run: !done }, PATIENCE_MS),
    );
    show({ text, items: [...objects, ...items], done });
    if (done) awaitFirstResults(items.filter(({ kind }) => kind === 'create' || kind === 'update'));
    return text;
  };
  const draft = useDraft({ key: 'apply', first: applied, store: (x) => apply(x, true), saved: mark });
  const { value: text, write } = draft,
    current = plan?.text === text ? plan : null;
  const dryRun = (
    <button type="button" disabled={draft.busy || !text} onClick={() => draft.run((x) => apply(x, false))}>
      {t('editor_dry_run')}
    </button>
  );
  const changesSomething = current && !current.done && current.items.some((x) => x.kind !== 'unchanged');
  return (
    <Panel id="apply" title={t('files_apply')}>
      <EditorFrame draft={draft} tools={dryRun} button={t('files_apply')} disabled={!changesSomething}>
        <label class="field">
          {t('files_open')}
          <input type="file" accept=".yml,.yaml,.json" onChange={(event) => event.currentTarget.files?.[0]?.text().then(write)} />
        </label>
        <YamlText text={text} write={write} hint={t('files_apply_hint')} />
        {current && <Plan items={current.items} done={current.done} />}
      </EditorFrame>
    </Panel>
  );
}

/** @param {{ path: `/organizations/${string}`, stored: Organization, schemas: Record<string, Schema>, saved: (stored: Organization) => void }} props */
function DefaultsEditor({ path, stored, schemas, saved }) {
  /** @param {Organization} organization */
  const editable = (organization) => organization.defaults ?? {};
  const draft = useDraft({
    key: `${path}/defaults`,
    first: editable(stored),
    schema: 'monitor',
    read: () => get(path),
    editable,
    store: (defaults, latest) =>
      send('PUT', path, { ...writable(schemas.organization, latest), defaults }, undefined, unlessChanged(latest)),
    saved,
  });
  const { value, write, refusal } = draft;
  return (
    <EditorFrame draft={draft}>
      <SourceNotice source={stored.source} />
      <SchemaForm
        {...{ value, write, refusal }}
        schema={{ ...schemas.monitor, required: [] }}
        words="monitor"
        organization={stored.name}
        at="defaults"
        first={['interval', 'timeout']}
        parts={PARTS}
        omit={['name', 'type', 'target', 'external_id', 'organization', 'steps']}
      />
    </EditorFrame>
  );
}

/** @param {{ name: string }} props */
function Defaults({ name }) {
  const path = /** @type {const} */ (`/organizations/${encodeURIComponent(name)}`);
  const { value: stored, replace, error } = useAnswer(() => get(path), []);
  const schemas = useSchemas().value;
  return stored && schemas ? <DefaultsEditor {...{ path, stored, schemas }} saved={replace} /> : <Problem error={error} />;
}

export function Files() {
  const { value: organizations, error } = useAnswer(() => getAll('/organizations'), []);
  const [exported, choose] = useState(''),
    [chosen, chooseDefaults] = useState('');
  const options = organizations?.map(({ name }) => ({ value: name, text: name })) ?? [],
    owner = chosen || options[0]?.value;
  return (
    <>
      <PageHeader title={t('files_title')} />
      <Problem error={error} />
      <Panel id="export" title={t('files_export')} description={t('files_export_hint')}>
        {options.length > 1 && (
          <Field label={t('organization')} options={[{ value: '', text: t('files_all') }, ...options]} value={exported} write={choose} />
        )}
        <Do text={t('files_download')} act={() => download(exported)} />
      </Panel>
      {may('editor') && <Apply />}
      {may('operator') && owner && (
        <Panel id="defaults" title={t('files_defaults')} description={t('files_defaults_hint')}>
          <Field label={t('files_defaults_of')} options={options} value={owner} write={chooseDefaults} />
          <Defaults key={owner} name={owner} />
        </Panel>
      )}
    </>
  );
}
