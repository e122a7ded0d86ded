// SPDX-License-Identifier: MIT
import { useAnswer } from '../answer.js';
import { t } from '../i18n.js';

/** Most visits have a session, so the login is not part of the first download. @param {{ problem: string, stranger?: boolean }} props */
export function Login(props) {
  const { value: part, error } = useAnswer(() => import('./panel.jsx'), []);
  return part ? <part.LoginPanel {...props} /> : error && <h1>{t('page_not_loaded')}</h1>;
}
