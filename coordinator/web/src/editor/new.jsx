// SPDX-License-Identifier: MIT
// Creates monitors: paste an address, see the result of each region, adjust the suggested options, and save. ?from=ID duplicates a monitor.
import { useEffect, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, may } from '../api.js';
import { Form, Problem, useRefusal } from '../form.jsx';
import { hasRedacted, loadSchemas, useSchemas, writable } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { go, place } from '../place.js';
import { asType, isNamed, nameOf, readList, textOf, withDefaults } from '../targets.js';
import { Editor, tryOut } from './editor.jsx';
import { List } from './rows.jsx';
/** @import { Refused } from '../api.js' */
/** @import { Target } from '../targets.js' */
/** @import { Trial } from '../types' */

/** A text that no page has, so that the answer to a check for it begins with the page. */
const NOWHERE = 'quorate looks for a text of this page';

/** Something to read on the page, as one region sees it. @param {Target} target @param {Trial} seen */
async function findText(target, seen) {
  const region = seen.results.find((r) => r.verdict !== 'down')?.region;
  if (target.type !== 'http' || !region) return '';
  const { results } = await tryOut({ ...target, regions: [region], expect: { follow: true, body_contains: NOWHERE } });
  return textOf(results[0]?.body_excerpt ?? '');
}

/** How many addresses one region finds for the name of TARGET. @param {Target} target @param {Trial} seen */
async function countAddresses(target, seen) {
  const region = seen.results.find((r) => r.address)?.region;
  if (!region || !isNamed(target.target)) return 0;
  const { results } = await tryOut({ ...target, regions: [region], timeout: '2s', request: { ...target.request, addresses: 'all' } });
  return results[0]?.addresses?.length ?? 0;
}

/** The result of each region for TARGET, and a monitor with the thresholds that these suggest. @param {Target} target */
async function study(target) {
  const monitor = withDefaults(target),
    seen = await tryOut(monitor);
  const { properties = {} } = (await loadSchemas()).monitor;
  const text = await findText(target, seen).catch(() => ''),
    slowest = Math.max(0, ...seen.results.filter((r) => r.verdict !== 'down').map((r) => r.duration_ms ?? 0));
  const expect = {
    ...monitor.expect,
    body_contains: text ? [text] : undefined,
    response_time: { warning: `${Math.max(1000, Math.ceil((slowest * 3) / 500) * 500)}ms` },
    certificate_days: seen.results.some((r) => r.certificate) ? { warning: 21, critical: 7 } : undefined,
  };
  return {
    seen,
    first: { ...monitor, expect: writable(properties.expect, expect, target.type) },
    addresses: await countAddresses(target, seen).catch(() => 0),
  };
}

/** @param {{ id: string }} monitor */
const created = ({ id }) => go(`/monitors/${id}`);

/** Types that cannot be checked with a target alone, or not quickly. */
const INCOMPLETE = ['journey', 'browser', 'program', 'heartbeat'];

/** One address. FAIL gets its errors. @param {{ target: Target, fail: (refused: Refused | null) => void }} props */
function Studied({ target, fail }) {
  const { value, refused } = useAnswer(() => study(target), []);
  useEffect(() => {
    fail(refused);
    return () => fail(null);
  }, [refused]);
  if (value) return <Editor {...value} saved={created} />;
  if (!refused) return <p role="status">{t('looking', { target: nameOf(target.target) })}</p>;
  // If only the check is refused, the monitor can still be created.
  return refused.mistakes.some((x) => x.path === 'target') ? null : <Editor first={withDefaults(target)} saved={created} />;
}

/** @param {{ chosen?: string, choose: (type: string) => void }} props */
function Types({ chosen, choose }) {
  const { value: schemas, error } = useSchemas();
  return (
    <fieldset class="switch types">
      <legend>{t('l_type')}</legend>
      <Problem error={error} />
      {schemas?.monitor.properties?.type.enum?.map((type) => (
        <button key={type} type="button" aria-pressed={type === chosen} onClick={() => choose(type)}>
          {type}
        </button>
      ))}
    </fieldset>
  );
}

/** @param {{ id: string }} props */
function Duplicate({ id }) {
  const { value, error } = useAnswer(async () => {
    const { external_id: _, ...copy } = writable((await loadSchemas()).monitor, await get(`/monitors/${encodeURIComponent(id)}`));
    return copy;
  }, []);
  return (
    <>
      <h1>
        <bdi>{value ? t('editor_duplicate_of', { name: value.name }) : t('editor_duplicate')}</bdi>
      </h1>
      <Problem error={error} />
      {value && hasRedacted(value) && <p class="source">{t('editor_not_copied')}</p>}
      {value && <Editor first={{ ...value, name: t('editor_copy', { name: value.name }) }} saved={created} />}
    </>
  );
}

export function New() {
  const [text, write] = useState(''),
    [asked, ask] = useState({ text: '', type: '', turn: 0 }),
    refusal = useRefusal();
  const { found, unread } = readList(asked.text),
    from = place.value.searchParams.get('from');
  if (!may('editor')) return <p class="quiet">{t('no_editor')}</p>;
  if (from) return <Duplicate key={from} id={from} />;
  const wrong = refusal.say('target') || (unread.length > 0 && t('unread', { lines: unread.slice(0, 20).join(', ') })),
    mistake = asked.text === text && wrong;
  const type = asked.type || found[0]?.type,
    target = found[0] && asType(found[0], type),
    key = `${asked.turn} ${type}`;
  return (
    <>
      <h1>{t('new_title')}</h1>
      <Form kind="paste" refusal={refusal} submit={() => ask({ text, type: asked.text ? '' : asked.type, turn: asked.turn + 1 })}>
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
      {found.length > 1 ? (
        <List key={asked.turn} found={found} />
      ) : (
        <>
          <Types chosen={type} choose={(chosen) => ask({ ...asked, text, type: chosen })} />
          {target && !INCOMPLETE.includes(type) ? (
            <Studied key={key + asked.text} target={target} fail={refusal.fail} />
          ) : (
            type && <Editor key={key} first={withDefaults(target ?? { name: '', type, target: '' })} saved={created} />
          )}
        </>
      )}
    </>
  );
}
