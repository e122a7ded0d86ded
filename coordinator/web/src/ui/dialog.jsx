// SPDX-License-Identifier: MIT
// A modal dialog, which is open while it is rendered. Its first control gets the focus, and afterwards the focus returns to where it was.
//   {open && <Dialog title={t('pause')} onClose={close}>
//     <Form refusal={refusal} submit={…}>… <DialogActions onCancel={close}><Button primary type="submit">…</Button></DialogActions></Form>
//   </Dialog>}
// A click beside it does not close it, because that would lose what was typed. For a plain question, use confirm() of messages.js.
import { X } from 'lucide';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { t } from '../i18n.js';
import { Button } from './button.jsx';
/** @import { ComponentChildren } from 'preact' */

/** @param {{ title: string, onClose: () => void, wide?: boolean, children: ComponentChildren }} props */
export function Dialog({ title, onClose, wide, children }) {
  const id = useId(),
    element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  useLayoutEffect(() => {
    const opener = document.activeElement;
    element.current?.showModal();
    // Browsers return the focus when a dialog is closed, but not when it is removed.
    return () =>
      queueMicrotask(() => {
        if (document.activeElement !== document.body) return;
        const target = opener instanceof HTMLElement && opener.isConnected ? opener : document.querySelector('main');
        target?.focus({ preventScroll: true });
      });
  }, []);
  return (
    <dialog ref={element} class={wide ? 'dialog wide' : 'dialog'} aria-labelledby={id} onClose={onClose}>
      <h2 id={id}>
        <bdi>{title}</bdi>
      </h2>
      <div class="dialog-body">{children}</div>
      <Button ghost icon={X} label={t('ui_close')} onClick={onClose} />
    </dialog>
  );
}

/** @param {{ onCancel?: () => void, children?: ComponentChildren }} props */
export const DialogActions = ({ onCancel, children }) => (
  <div class="cluster dialog-actions">
    {onCancel && <Button onClick={onCancel}>{t('cancel')}</Button>}
    {children}
  </div>
);
