// SPDX-License-Identifier: MIT
// Creates monitors. A pasted target or a chosen type opens the editor, and pasted rows open their list. ?from=ID duplicates a monitor.
import { Play } from 'lucide';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, may } from '../api.js';
import { IsCopy } from '../forms/controls.jsx';
import { Form, useRefusal } from '../forms/form.jsx';
import { hasRedacted, useSchemas } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { firstTarget } from '../start/first_target.js';
import { asType, blankForm, nameOf } from '../targets.js';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Field } from '../ui/field.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Editor, editable, useNewDraft } from './editor.jsx';
import { NoEditor, Pending } from './gate.jsx';
import { isSingle, parseList, parseListFile } from './list.js';
import { List } from './rows.jsx';
import { TypeList } from './types.jsx';
/** @import { Schema } from '../forms/types' */
/** @import { Target } from '../targets.js' */
/** @import { ParsedList } from './list.js' */
/** @import { EditedMonitor, Monitor } from '../types' */

const ERRORS_SHOWN = 20;

/** The first value of the form. A name that only repeats the target is left to the placeholder. @param {Target} found */
function formFor(found, type = found.type) {
  const { name, ...rest } = type === found.type ? found : blankForm({ name: found.name, type, target: asType(found.target, type) });
  return /** @type {EditedMonitor} */ (name === nameOf(found.target) ? rest : { name, ...rest });
}

/** @param {{ schema: Schema, original: Monitor }} props */
function Copy({ schema, original }) {
  const { external_id: _, ...copy } = editable(schema, original);
  const draft = useNewDraft(`monitors/copy/${original.id}`, { ...copy, name: t('editor_copy', { name: copy.name }) });
  return (
    <>
      {hasRedacted(copy) && <Callout tone="degraded">{t('editor_not_copied')}</Callout>}
      <IsCopy.Provider value={true}>
        <Editor {...{ draft, schema }} />
      </IsCopy.Provider>
    </>
  );
}

/** @param {{ schema: Schema, id: string }} props */
function Duplicate({ schema, id }) {
  const { value, error } = useAnswer(() => get(`/monitors/${encodeURIComponent(id)}`), []);
  return (
    <>
      <PageHeader
        title={<bdi>{value ? t('editor_duplicate_of', { name: value.name }) : t('editor_duplicate')}</bdi>}
        back={value ? { href: `/monitors/${value.id}`, text: value.name } : undefined}
      />
      {value ? <Copy schema={schema} original={value} /> : <Pending error={error} />}
    </>
  );
}

/** The errors of LIST, one in each line. @param {ParsedList | undefined} list */
function mistakesOf(list) {
  const errors = list?.errors ?? [];
  return [
    ...(list?.items.length === 0 && errors.length === 0 ? [t('rows_none')] : []),
    ...errors.slice(0, ERRORS_SHOWN).map((x) => t('line_error', x)),
    ...(errors.length > ERRORS_SHOWN ? [t('line_errors_more', { n: errors.length - ERRORS_SHOWN })] : []),
  ].join('\n');
}

/** A file is sent as bytes, because the browser would read any character set as UTF-8. @param {{ list?: ParsedList, show: (list?: ParsedList) => void }} props */
function ListFile({ list, show }) {
  const [file, setFile] = useState(/** @type {File | undefined} */ (undefined)),
    [charset, setCharset] = useState(''),
    refusal = useRefusal();
  const submit = async () => {
    show(); // the rows of an earlier file must not stay beside an error
    if (file) show(await parseListFile(file, charset.trim()));
  };
  return (
    <details class="fold">
      <summary>{t('list_from_file')}</summary>
      <Form refusal={refusal} submit={submit}>
        <Field label={t('list_file')} required value={file} error={mistakesOf(list)}>
          {(attributes) => <input {...attributes} type="file" required onChange={(event) => setFile(event.currentTarget.files?.[0])} />}
        </Field>
        <Field
          label={t('list_charset')}
          hint={t('list_charset_hint')}
          list={['windows-1252', 'Shift_JIS']}
          value={charset}
          write={setCharset}
        />
        <div>
          <Button type="submit">{t('list_read')}</Button>
        </div>
      </Form>
    </details>
  );
}

/** BEGIN opens the editor, and checks the monitor if it was pasted. @param {{ schema: Schema, begin: (monitor: EditedMonitor, pasted: boolean) => void }} props */
function Paste({ schema, begin }) {
  const [text, setText] = useState(firstTarget.text),
    [asked, setAsked] = useState(/** @type {{ text?: string, turn: number, list?: ParsedList }} */ ({ text: '', turn: 0 })),
    turns = useRef(0),
    refusal = useRefusal();
  const current = asked.text === text ? asked.list : undefined,
    mistake = mistakesOf(current);
  /** Only the response to the last request is used. @param {(list: ParsedList, turn: number) => void} use */
  const read = (use) => {
    const turn = ++turns.current;
    parseList(text).then((list) => turn === turns.current && use(list, turn), refusal.fail);
  };
  const submit = () =>
    read((list, turn) => (isSingle(list) ? begin(formFor(list.items[0].monitor), true) : setAsked({ text, turn, list })));
  useEffect(() => {
    if (firstTarget.text) submit();
    firstTarget.text = '';
  }, []);
  /** @param {string} type */
  const choose = (type) => {
    const target = text.trim().split('\n')[0],
      typed = blankForm({ name: nameOf(target), type, target });
    read((list) => begin(formFor(list.items[0]?.monitor ?? typed, type), false));
  };
  return (
    <>
      {/* This form stores nothing, and a corrected text must not wait for the last response. */}
      <Form kind="paste panel" refusal={refusal} submit={() => void submit()}>
        <label for="what">{t('new_what')}</label>
        <textarea
          id="what"
          required
          rows={Math.min(12, text.split('\n').length)}
          placeholder="https://shop.example.com/"
          aria-invalid={Boolean(mistake)}
          aria-describedby="what-hint what-error"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
            event.preventDefault();
            event.currentTarget.form?.requestSubmit();
          }}
        />
        <Button type="submit" primary={!current?.items.length} icon={Play}>
          {t('new_look')}
        </Button>
        <p id="what-error" role="alert" class="t-down lines">
          <bdi>{mistake}</bdi>
        </p>
        <small id="what-hint">{t('new_hint')}</small>
      </Form>
      <ListFile list={asked.text === undefined ? asked.list : undefined} show={(list) => setAsked({ turn: ++turns.current, list })} />
      {asked.list?.items.length ? <List key={asked.turn} list={asked.list} /> : <TypeList {...{ schema, choose }} />}
    </>
  );
}

/** @param {{ schema: Schema }} props */
function Add({ schema }) {
  const draft = useNewDraft('monitors/new', /** @type {EditedMonitor} */ ({})),
    [checkFirst, setCheckFirst] = useState(false);
  const isEdited = draft.dirty && !firstTarget.text; // a target from the first screen replaces an older draft
  /** @param {EditedMonitor} monitor @param {boolean} pasted */
  const begin = (monitor, pasted) => {
    setCheckFirst(pasted);
    draft.write(monitor);
  };
  return (
    <>
      <PageHeader title={t('new_title')} description={!isEdited && t('editor_new_hint')} />
      {isEdited ? <Editor {...{ draft, schema, checkFirst }} /> : <Paste {...{ schema, begin }} />}
    </>
  );
}

export function New() {
  const { value: schemas, error } = useSchemas(),
    from = place.value.searchParams.get('from');
  if (!may('editor')) return <NoEditor />;
  if (!schemas) return <Pending error={error} />;
  return from ? <Duplicate key={from} schema={schemas.monitor} id={from} /> : <Add schema={schemas.monitor} />;
}
