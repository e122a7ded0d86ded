// SPDX-License-Identifier: MIT
// Chooses one value or several from a list that can be searched: a combobox as in the ARIA Authoring Practices.
import { useEffect, useId, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { t } from '../i18n.js';
import { isNamedBy, searchOptions } from './search.js';
/** @import { Found, Option, PickerProps } from './types' */

/** Only so many are rendered, so that the length of a list costs nothing but the search. */
const SHOWN_MAX = 50;
const TYPING_PAUSE_MS = 80;

/**
 * The options for TEXT while the picker is IN_USE. Until a response arrives, they are those of the previous one that still match.
 * @param {Pick<PickerProps, 'options' | 'search'>} source @param {string} text @param {boolean} inUse
 */
function useFound({ options, search }, text, inUse) {
  const [last, setLast] = useState(/** @type {(Found & { text: string, error?: string }) | null} */ (null));
  useEffect(() => {
    if (!search || !inUse) return setLast(null);
    let current = true;
    const request = () =>
      search(text)
        .catch((error) => ({ items: [], more: false, error: error.message }))
        .then((found) => current && setLast({ ...found, text }));
    const timer = setTimeout(request, text ? TYPING_PAUSE_MS : 0);
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [search, text, inUse]);
  return useMemo(() => {
    if (!inUse) return { items: [], more: false, pending: false };
    if (search && last?.text === text) return { ...last, pending: false };
    return {
      items: searchOptions(options ?? last?.items ?? [], text),
      more: Boolean(search && (last?.more ?? true)),
      pending: Boolean(search),
    };
  }, [options, search, last, text, inUse]);
}

/** Goes into a <Field>, which provides ATTRIBUTES. @param {PickerProps} props */
export function Picker({ label, attributes, value, write, multiple, nameOf = String, acceptsText, creates, actions, ...props }) {
  const id = useId(),
    input = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [typed, setTyped] = useState(/** @type {string | null} */ (null)),
    [open, setOpen] = useState(false),
    [moved, setMoved] = useState(-1), // the entry that the arrow keys have reached
    [deferred, setDeferred] = useState(/** @type {'enter' | 'leave' | null} */ (null));
  const chosen = [value ?? []].flat().filter(Boolean).map(String);
  const text = typed?.trim() ?? '';
  const found = useFound(props, text, open || Boolean(text));

  const name = (/** @type {string} */ x) => props.options?.find((o) => o.value === x)?.text ?? nameOf(x);
  const isChosen = (/** @type {Option} */ o) => chosen.includes(o.value) || Boolean(acceptsText && chosen.includes(o.text));
  const exact = found.items.filter((o) => o.text === text || o.value === text);
  const created = text && exact.length === 0 && creates?.(text) ? [{ value: text, text: t('pick_new', { name: text }) }] : [];
  const offered = multiple ? found.items.filter((o) => !isChosen(o)) : found.items;
  const extra = found.pending ? [] : (actions?.(exact.length ? '' : text) ?? []).map((x) => ({ ...x, value: `\n${x.text}` }));
  /** @type {(Option & { onSelect?: () => void })[]} */
  const shown = [...offered.slice(0, SHOWN_MAX), ...created, ...extra];
  const expanded = open && shown.length > 0;
  // Enter takes the best match only if the text is part of its name, and cannot be meant as a new value.
  const [best] = found.items;
  const active = moved < 0 && text && !creates && best && best === shown[0] && isNamedBy(best, text) ? 0 : moved;

  /** @param {string[]} next */
  const set = (next) => write(multiple && next.length ? next : next[0]);
  const reset = () => {
    setTyped(null);
    setOpen(false);
    setMoved(-1);
    setDeferred(null);
  };
  /** @param {(typeof shown)[number]} option */
  const pick = (option) => {
    reset();
    if (option.onSelect) option.onSelect();
    else if (!multiple) set([option.value]);
    else if (!isChosen(option)) set([...chosen, option.value]);
  };
  // Text that names nothing stays in the input, and prevents saving: it must be neither dropped nor guessed.
  const leave = () => {
    const isCertain = creates || !found.pending || (!found.more && exact.length === 1);
    const meant = exact.length === 1 ? exact[0] : created[0];
    if (text && meant && isCertain) return pick(meant);
    if (text) {
      setDeferred(isCertain ? null : 'leave');
      return setOpen(false);
    }
    if (typed !== null && !multiple) set([]);
    reset();
  };
  const enter = () => {
    if (found.pending && text && moved < 0 && !creates) setDeferred('enter');
    else if (expanded && shown[active]) pick(shown[active]);
    else leave();
  };
  useLayoutEffect(() => {
    if (deferred && !found.pending) ({ enter, leave })[deferred]();
  }, [deferred, found.pending]);
  /** @param {KeyboardEvent} event */
  const press = (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing) return;
    if (step) {
      setOpen(true);
      setMoved(open && shown.length ? (Math.max(active, -step, -1) + step + shown.length) % shown.length : 0);
    } else if (event.key === 'Enter' && (typed !== null || (expanded && shown[active]))) enter();
    else if (event.key === 'Enter' && open && found.pending) reset();
    else if (event.key === 'Escape' && (open || typed !== null)) reset();
    else return;
    event.preventDefault();
    event.stopPropagation(); // Escape would leave the field, too
  };
  const explanation = text && exact.length === 0 && props.explain?.(text),
    unfinished = text && (explanation || t('pick_unfinished'));
  // Before the next event: a click on Save may follow the choice at once.
  useLayoutEffect(() => input.current?.setCustomValidity(unfinished), [unfinished]);
  useEffect(() => {
    document.getElementById(`${id}-${active}`)?.scrollIntoView({ block: 'nearest' });
  }, [active]);

  /** @param {string} x */
  const remove = (x) => (
    <button
      type="button"
      aria-label={t('form_remove', { name: name(x) })}
      onClick={() => {
        set(chosen.filter((other) => other !== x));
        reset();
        input.current?.focus();
      }}
    >
      ×
    </button>
  );
  const notice = () => {
    if ('error' in found && found.error) return found.error;
    if (explanation) return explanation;
    if (found.pending) return shown.length ? '' : t('pick_loading');
    if (found.more || offered.length > SHOWN_MAX) return t('pick_more');
    if (offered.length + created.length > 0) return '';
    return text ? t('pick_no_match') : (props.none ?? t('pick_none'));
  };
  return (
    <div class="picker">
      <div class="picked">
        {multiple &&
          chosen.map((x) => (
            <span class="chip" key={x}>
              <bdi>{name(x)}</bdi>
              {remove(x)}
            </span>
          ))}
        <input
          {...attributes}
          ref={input}
          type="text"
          role="combobox"
          aria-autocomplete="list"
          aria-expanded={expanded}
          aria-controls={expanded ? id : undefined}
          aria-activedescendant={expanded && shown[active] ? `${id}-${active}` : undefined}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          placeholder={(chosen.length === 0 && props.placeholder) || t(creates ? 'pick_or_type' : 'pick_search')}
          value={typed ?? (multiple || chosen.length === 0 ? '' : name(chosen[0]))}
          onInput={(event) => {
            reset();
            setTyped(event.currentTarget.value);
            setOpen(true);
          }}
          onFocus={(event) => event.currentTarget.select()}
          onClick={() => setOpen(true)}
          onKeyDown={press}
          onBlur={leave}
        />
        {!multiple && chosen.length > 0 && !attributes?.['aria-required'] && remove(chosen[0])}
      </div>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: this only keeps the focus in the input */}
      <div class={open ? 'offers' : undefined} onMouseDown={(event) => event.preventDefault()}>
        {expanded && (
          <div id={id} role="listbox" aria-label={label} aria-busy={found.pending} tabIndex={-1}>
            {shown.map((o, i) => (
              // biome-ignore lint/a11y/useKeyWithClickEvents: the input has the focus, and handles the keys
              <div
                key={o.value}
                id={`${id}-${i}`}
                role="option"
                data-action={o.onSelect ? '' : undefined}
                tabIndex={-1}
                aria-selected={i === active}
                onClick={() => pick(o)}
              >
                <bdi>{o.text}</bdi> {o.note && <small>{o.note}</small>}
              </div>
            ))}
          </div>
        )}
        <small aria-live="polite">{open ? notice() : !deferred && unfinished}</small>
      </div>
    </div>
  );
}
