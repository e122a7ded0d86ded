// SPDX-License-Identifier: MIT
// Creates monitors. A pasted target or a chosen type opens the editor, and pasted rows open their list. ?from=ID duplicates a monitor.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, may } from '../api.js';
import { Form, Problem, useRefusal } from '../form.jsx';
import { hasRedacted, useSchemas, writable } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { asType, nameOf, readList, withDefaults } from '../targets.js';
import { Editor, useNewDraft } from './editor.jsx';
import { List } from './rows.jsx';
import { TypeList } from './types.jsx';
/** @import { Json, Schema } from '../forms/types' */
/** @import { Target } from '../targets.js' */

/** The first value of the form. A name that only repeats the target is left to the placeholder. @param {Target} found */
function formFor(found, type = found.type) {
  const { name, ...rest } = withDefaults(asType(found, type));
  return name === nameOf(found.target) ? rest : { name, ...rest };
}

/** @param {{ schema: Schema, original: Json }} props */
function Copy({ schema, original }) {
  const { external_id: _, ...copy } = writable(schema, original);
  const draft = useNewDraft(`monitors/copy/${original.id}`, { ...copy, name: t('editor_copy', { name: copy.name }) });
  return (
    <>
      {hasRedacted(copy) && <p class="source">{t('editor_not_copied')}</p>}
      <Editor {...{ draft, schema }} />
    </>
  );
}

/** @param {{ schema: Schema, id: string }} props */
function Duplicate({ schema, id }) {
  const { value, error } = useAnswer(() => get(`/monitors/${encodeURIComponent(id)}`), []);
  return (
    <>
      <h1>
        <bdi>{value ? t('editor_duplicate_of', { name: value.name }) : t('editor_duplicate')}</bdi>
      </h1>
      <Problem error={error} />
      {value && <Copy schema={schema} original={value} />}
    </>
  );
}

/** BEGIN opens the editor, and checks the monitor if it was pasted. @param {{ schema: Schema, begin: (monitor: Json, pasted: boolean) => void }} props */
function Paste({ schema, begin }) {
  const [text, write] = useState(''),
    [asked, ask] = useState({ text: '', turn: 0 }),
    refusal = useRefusal();
  const { found, unread } = readList(asked.text);
  const mistake = asked.text === text && unread.length > 0 && t('unread', { lines: unread.slice(0, 20).join(', ') });
  const submit = () => {
    const list = readList(text);
    if (list.found.length === 1 && list.unread.length === 0) begin(formFor(list.found[0]), true);
    else ask({ text, turn: asked.turn + 1 });
  };
  /** @param {string} type */
  const choose = (type) => {
    const target = text.trim().split('\n')[0];
    begin(formFor(readList(text).found[0] ?? { name: nameOf(target), type, target }, type), false);
  };
  return (
    <>
      <Form kind="paste" refusal={refusal} submit={submit}>
        <label for="what">{t('new_what')}</label>
        <textarea
          id="what"
          required
          rows={Math.min(12, text.split('\n').length)}
          placeholder="https://shop.example.com/"
          aria-invalid={Boolean(mistake)}
          aria-describedby="what-hint what-error"
          value={text}
          onInput={(event) => write(event.currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
            event.preventDefault();
            event.currentTarget.form?.requestSubmit();
          }}
        />
        <p id="what-error" role="alert" class="t-down lines">
          <bdi>{mistake}</bdi>
        </p>
        <button type="submit" class="main">
          {t('new_look')}
        </button>
        <small id="what-hint">{t('new_hint')}</small>
      </Form>
      {found.length > 1 ? <List key={asked.turn} found={found} /> : <TypeList {...{ schema, choose }} />}
    </>
  );
}

/** @param {{ schema: Schema }} props */
function Add({ schema }) {
  const draft = useNewDraft('monitors/new', {}),
    [checkFirst, mark] = useState(false);
  /** @param {Json} monitor @param {boolean} pasted */
  const begin = (monitor, pasted) => {
    mark(pasted);
    draft.write(monitor);
  };
  return (
    <>
      <h1>{t('new_title')}</h1>
      {draft.dirty ? <Editor {...{ draft, schema, checkFirst }} /> : <Paste {...{ schema, begin }} />}
    </>
  );
}

export function New() {
  const { value: schemas, error } = useSchemas(),
    from = place.value.searchParams.get('from');
  if (!may('editor')) return <p class="quiet">{t('no_editor')}</p>;
  if (!schemas) return <Problem error={error} />;
  return from ? <Duplicate key={from} schema={schemas.monitor} id={from} /> : <Add schema={schemas.monitor} />;
}
