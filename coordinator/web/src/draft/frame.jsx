// SPDX-License-Identifier: MIT
// The frame of all editors: a form, and a bar that stays in the window with its buttons and the outcome. draft.js shows how to use it.
import { useEffect, useRef } from 'preact/hooks';
import { Form, Problem } from '../forms/form.jsx';
import { REDACTED } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { labelOf } from '../labels.js';
import { Button } from '../ui/button.jsx';
import { savedClass, savedText } from './saved.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { Draft, Outcome } from './draft.js' */

const CHANGES_MAX = 4;
/** Shorter than an id, which would mean nothing to the reader. */
const VALUE_MAX = 32;

/** What others have changed. Long and nested values are only named. @param {Outcome['theirs']} theirs @param {string} words */
function theirWords(theirs = [], words) {
  const all = theirs.map(({ path, value }) => {
    const name = labelOf([words, ...path].join('.')),
      items = [value ?? t('draft_empty')].flat(),
      text = items.join(', ');
    const short = items.every((x) => typeof x !== 'object' && x !== REDACTED) && text.length <= VALUE_MAX;
    return short ? t('draft_change', { name, value: text }) : name;
  });
  return [...all.slice(0, CHANGES_MAX), ...(all.length > CHANGES_MAX ? ['…'] : [])].join(t('draft_separator'));
}

/** @param {Draft} draft */
function statusWords({ outcome, dirty, busy, words, refusal }) {
  if (busy) return t('draft_busy');
  if (refusal.refused || outcome?.kind === 'conflict') return '';
  if (outcome?.kind !== 'restored') return outcome ? savedText() : dirty && t('draft_unsaved');
  const theirs = theirWords(outcome.theirs, words);
  return [t('draft_restored'), outcome.incomplete && t('draft_incomplete'), theirs && t('draft_theirs', { theirs })]
    .filter(Boolean)
    .join(' ');
}

/**
 * BUTTON is the text of the main button, and SUBMIT its action if that is not to save. BACK is the address that Cancel leads to, or a function
 * that closes the editor. TOOLS are further buttons.
 * @param {{ draft: Draft, button?: string, submit?: () => Promise<unknown>, disabled?: boolean, back?: string | (() => void), tools?: ComponentChildren,
 *   children: ComponentChildren }} props
 */
export function EditorFrame({ draft, button = t('save'), submit = () => draft.save(), disabled, back, tools, children }) {
  const { outcome, refusal } = draft,
    conflict = outcome?.kind === 'conflict',
    element = useRef(/** @type {HTMLDivElement | null} */ (null));
  // The bar leaves the window with its form, which may be one of several on the page.
  useEffect(() => {
    const box = outcome && outcome.kind !== 'restored' && element.current?.getBoundingClientRect();
    if (box && (box.top < innerHeight / 4 || box.bottom > innerHeight + 1)) element.current?.scrollIntoView({ block: 'nearest' });
  }, [outcome]);
  const cancel = () => {
    draft.discard();
    if (typeof back === 'function') back();
  };
  /** @param {string} rest */
  const bar = (rest) => (
    <div class="outcome" ref={element}>
      {conflict && (
        <p role="alert" class="tone-degraded">
          <bdi>{t('draft_conflict', { theirs: theirWords(outcome.theirs, draft.words) })}</bdi>
        </p>
      )}
      <Problem error={rest} />
      {refusal.refused && !rest && <p class="t-down">{t('draft_see_fields')}</p>}
      <p class="tools">
        <Button type="submit" primary disabled={disabled || draft.busy}>
          {conflict ? t('draft_on_top') : button}
        </Button>
        {tools}
        {draft.dirty && (!back || outcome) && (
          <Button disabled={draft.busy} onClick={draft.discard}>
            {t('draft_discard')}
          </Button>
        )}
        {back && (
          <Button href={typeof back === 'string' ? back : undefined} onClick={cancel}>
            {t('cancel')}
          </Button>
        )}
        <span role="status" class={outcome?.kind === 'saved' ? savedClass() : undefined}>
          <bdi>{statusWords(draft)}</bdi>
        </span>
      </p>
    </div>
  );
  return <Form {...{ refusal, submit, bar }}>{children}</Form>;
}
