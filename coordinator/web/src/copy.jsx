// SPDX-License-Identifier: MIT
import { useRef, useState } from 'preact/hooks';
import { t } from './i18n.js';

/** TEXT with a button that copies it. Pages without TLS have no clipboard: the text is selected then. @param {{ text: string }} props */
export function Copy({ text }) {
  const code = useRef(/** @type {HTMLElement | null} */ (null)),
    [copied, note] = useState('');
  const copy = () => {
    if (code.current) getSelection()?.selectAllChildren(code.current);
    navigator.clipboard?.writeText(text).then(
      () => note(text),
      () => {},
    );
  };
  return (
    <p class="copy">
      <code ref={code}>{text}</code>
      <button type="button" onClick={copy}>
        {t(copied === text ? 'copied' : 'copy')}
      </button>
    </p>
  );
}
