// SPDX-License-Identifier: MIT
// A button, or with HREF a link that looks like one. Put several into <div class="cluster">. A page has one primary button.
//   <Button primary icon={Plus} href="/new">Add</Button>    <Button type="submit" primary>Save</Button>
//   <Button ghost icon={X} label="Close" onClick={close} />    Without children, LABEL names the button.
// If ONCLICK returns a promise, the button is busy until it settles, and a rejection is shown as a toast. A submit button is busy while its form sends.
import { LoaderCircle } from 'lucide';
import { useContext, useState } from 'preact/hooks';
import { IsSending } from './form.jsx';
import { Icon } from './icon.jsx';
import { showError } from './messages.js';

/**
 * @typedef {object} ButtonProps
 * @property {boolean} [primary]
 * @property {boolean} [danger]
 * @property {boolean} [ghost] It has no border.
 * @property {boolean} [compact] It is lower, as all buttons in tables are.
 * @property {import('./icon.jsx').IconNode} [icon]
 * @property {string} [label]
 * @property {boolean} [busy]
 * @property {boolean} [disabled]
 * @property {string} [href]
 * @property {string} [target]
 * @property {string} [download]
 * @property {'button' | 'submit'} [type]
 * @property {string} [class]
 * @property {string} [id]
 * @property {string} [lang]
 * @property {string} [title]
 * @property {string} [popovertarget]
 * @property {boolean} [autofocus]
 * @property {'menuitem'} [role]
 * @property {number} [tabIndex]
 * @property {(event: MouseEvent) => unknown} [onClick]
 * @property {(event: KeyboardEvent) => void} [onKeyDown]
 * @property {import('preact').ComponentChildren} [children]
 */

/** @param {ButtonProps} props */
export function Button({ primary, danger, ghost, compact, icon, label, busy, href, type = 'button', onClick, children, ...rest }) {
  const [pending, setPending] = useState(false);
  const isBusy = (useContext(IsSending) && type === 'submit') || busy || pending;
  const classes = [primary && 'main', danger && 'danger', ghost && 'ghost', compact && 'compact', !children && 'icon-only', rest.class];
  /** A busy button is not disabled, because it would lose the focus. @param {MouseEvent} event */
  const click = (event) => {
    // After a fast response, the second half of a double click would send again, or press the main button that has appeared in this place.
    if (isBusy || (event.detail > 1 && (primary || type === 'submit'))) return event.preventDefault();
    const result = onClick?.(event);
    if (!(result instanceof Promise)) return;
    setPending(true);
    result.catch(showError).finally(() => setPending(false));
  };
  const common = { title: label, ...rest, class: ['button', ...classes].filter(Boolean).join(' '), 'aria-label': label, onClick: click };
  const content = (
    <>
      {isBusy ? <Icon of={LoaderCircle} class="spinning" /> : icon && <Icon of={icon} />}
      {children}
    </>
  );
  return href ? (
    <a {...common} href={href} rel={rest.target && 'noopener noreferrer'}>
      {content}
    </a>
  ) : (
    <button {...common} type={type} aria-busy={isBusy || undefined}>
      {content}
    </button>
  );
}
