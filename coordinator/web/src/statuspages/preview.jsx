// SPDX-License-Identifier: MIT
// The page as visitors would get it. The coordinator renders it, so the preview cannot differ from the page.
import { useEffect, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { send } from '../api.js';
import { loadSchemas, writable } from '../forms/schemas.js';
import { t } from '../i18n.js';

const PAUSE_MS = 400;

/** @param {{ value: any }} props */
export function Preview({ value }) {
  const [draft, settle] = useState(value),
    [loaded, load] = useState('');
  useEffect(() => {
    const timer = setTimeout(settle, PAUSE_MS, value);
    return () => clearTimeout(timer);
  }, [value]);
  const started = draft.name && draft.components?.[0]?.name;
  const { value: preview, error } = useAnswer(
    async () => started && send('POST', '/status-previews', writable((await loadSchemas()).status_page, draft)),
    [draft],
  );
  // Each version has its own frame: a new address in an old frame would enter the browser's history, and flicker.
  const ids = [...new Set([loaded, preview?.id])].filter(Boolean);
  return (
    <section class="sp-preview" aria-labelledby="sp-preview">
      <h2 id="sp-preview">{t('sp_preview')}</h2>
      <p class="quiet lines" role="status">
        <bdi>{started ? error : t('sp_preview_none')}</bdi>
      </p>
      {ids.map((id, i) => (
        <iframe
          key={id}
          title={t('sp_preview')}
          sandbox="allow-same-origin"
          hidden={i > 0}
          src={`/api/v1/status-previews/${id}`}
          onLoad={() => load(id)}
        />
      ))}
    </section>
  );
}
