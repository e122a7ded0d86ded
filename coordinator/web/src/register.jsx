// SPDX-License-Identifier: MIT
// Registers monitors: paste an address, see what each region sees, choose what has to stay true, and save.
import { useEffect, useState } from 'preact/hooks';
import { get, may, send, session } from './api.js';
import { useAnswer } from './answer.js';
import { Field, Form, INTERVALS, PATHS, PATIENCE_MS, Seen, everyWords, useRefusal } from './form.jsx';
import { lang, t } from './i18n.js';
import { List } from './register_list.jsx';
import { go } from './place.js';
import { expectations, isNamed, nameOf, readList, textOf } from './targets.js';
/** @import { Refused } from './api.js' */
/** @import { Trial } from './types' */
/** @import { Target, Wishes } from './targets.js' */

/** What probes see of MONITOR now. @param {object} monitor @returns {Promise<Trial>} */
const look = (monitor) => send('POST', `/trial?lang=${lang.value}`, monitor, PATIENCE_MS);

/** A text that no page has, so that the answer to a check for it begins with the page. */
const NOWHERE = 'quorate looks for a text of this page';

/** Something to read on the page, as one region sees it. @param {Target} target @param {Trial} seen */
async function findText(target, seen) {
  const region = seen.results.find((r) => r.verdict !== 'down')?.region;
  if (target.type !== 'http' || !region) return '';
  const { results } = await look({ ...target, regions: [region], expect: { follow: true, body_contains: NOWHERE } });
  return textOf(results[0]?.body_excerpt ?? '');
}

/** How many addresses one region finds for the name of TARGET. @param {Target} target @param {Trial} seen */
async function countAddresses(target, seen) {
  const region = seen.results.find((r) => r.address)?.region;
  if (!region || !isNamed(target.target)) return 0;
  const { results } = await look({ ...target, regions: [region], timeout: '2s', request: { addresses: 'all' } });
  return results[0]?.addresses?.length ?? 0;
}

/** What the answers suggest: a time that none of them came near, and the text. @param {Target} target @param {Trial} seen @param {string} text @returns {Wishes} */
function suggest(target, seen, text) {
  const slowest = Math.max(0, ...seen.results.filter((r) => r.verdict !== 'down').map((r) => r.duration_ms ?? 0));
  return {
    ...target,
    interval: '60s',
    slow: String(Math.max(1000, Math.ceil((slowest * 3) / 500) * 500)),
    text,
    addresses: 'any',
    days: seen.results.some((r) => r.certificate) ? '21' : '',
  };
}

/** What the regions see of TARGET, and what that suggests. @param {Target} target */
async function study(target) {
  const seen = await look({ ...target, expect: target.type === 'http' ? { follow: true } : undefined });
  const text = await findText(target, seen).catch(() => '');
  return { seen, wishes: suggest(target, seen, text), addresses: await countAddresses(target, seen).catch(() => 0) };
}

/** @param {{ first: Awaited<ReturnType<typeof study>> }} props */
function Choice({ first }) {
  const [seen, show] = useState(first.seen),
    [wishes, change] = useState(first.wishes),
    [busy, work] = useState(false),
    refusal = useRefusal();
  const organizations = useAnswer(() => get('/organizations'), []).value?.items ?? [];
  const bad = seen.results.filter((r) => r.verdict === 'down').length;
  const again = () => {
    refusal.fail(null);
    work(true);
    look(expectations(wishes))
      .then(show, refusal.fail)
      .finally(() => work(false));
  };
  const save = () => send('POST', '/monitors', expectations(wishes)).then((m) => go(`/monitors/${m.id}`), refusal.fail);
  /** @param {keyof Wishes} name */
  const field = (name) => ({
    value: wishes[name] ?? '',
    write: (/** @type {string} */ value) => change({ ...wishes, [name]: value }),
    error: refusal.say(PATHS[name] ?? name),
  });
  return (
    <>
      <Seen seen={seen} busy={busy} />
      <Form refusal={refusal} submit={save}>
        <h2>{t('has_to_be')}</h2>
        {wishes.type === 'http' && <Field label={t('f_text')} hint={t('f_text_hint')} {...field('text')} />}
        {wishes.type !== 'ping' && <Field label={t('f_slow')} type="number" {...field('slow')} />}
        {first.wishes.days !== '' && <Field label={t('f_days')} type="number" {...field('days')} />}
        {first.addresses > 1 && (
          <Field
            label={t('f_addresses')}
            hint={t('f_addresses_hint', { n: first.addresses })}
            options={[
              { value: 'any', text: t('f_addresses_any') },
              { value: 'all', text: t('f_addresses_all') },
            ]}
            {...field('addresses')}
          />
        )}
        <p>
          <button type="button" disabled={busy} onClick={again}>
            {t('look_again')}
          </button>
        </p>
        <h2>{t('f_save')}</h2>
        <Field label={t('f_name')} required {...field('name')} />
        <Field label={t('interval')} options={INTERVALS.map((value) => ({ value, text: everyWords(value) }))} {...field('interval')} />
        {session.value?.organizations?.length !== 1 && (
          <Field
            label={t('organization')}
            hint={t('default_organization')}
            list={organizations.map((/** @type {{ name: string }} */ o) => o.name)}
            {...field('organization')}
          />
        )}
        {bad > 0 && <p class="t-down">{t('down_now', { n: bad, of: seen.results.length })}</p>}
        <p>
          <button type="submit" class="main">
            {t('watch_it')}
          </button>
        </p>
      </Form>
    </>
  );
}

/** One address. FAIL is told what is wrong with it. @param {{ target: Target, fail: (refused: Refused | null) => void }} props */
function One({ target, fail }) {
  const { value: first, refused } = useAnswer(() => study(target), []);
  useEffect(() => fail(refused), [refused]);
  if (first) return <Choice first={first} />;
  return refused ? null : <p role="status">{t('looking', { target: nameOf(target.target) })}</p>;
}

export function Register() {
  const [text, write] = useState(''),
    [asked, ask] = useState({ text: '', turn: 0 }),
    refusal = useRefusal();
  const { found, unread } = readList(asked.text);
  if (!may('editor')) return <p class="quiet">{t('no_editor')}</p>;
  const wrong = refusal.say('target') || (unread.length > 0 && t('unread', { lines: unread.slice(0, 20).join(', ') })),
    mistake = asked.text === text && wrong;
  return (
    <>
      <h1>{t('new_title')}</h1>
      <Form kind="paste" refusal={refusal} submit={() => ask({ text, turn: asked.turn + 1 })}>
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
            if (event.key !== 'Enter' || text.includes('\n') || event.shiftKey) return;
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
      {found.length === 1 && <One key={asked.turn} target={found[0]} fail={refusal.fail} />}
      {found.length > 1 && <List key={asked.turn} found={found} />}
    </>
  );
}
