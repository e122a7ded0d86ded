// SPDX-License-Identifier: MIT
// What the lists of people, keys and sessions share.
import { useState } from 'preact/hooks';
import { useLive } from '../answer.js';
import { getAll, may, FIRST_KEY } from '../api.js';
import { moment, t } from '../i18n.js';
import { organizationTitles, severalOrganizations } from '../organizations.js';
import { now } from '../store.js';

/** @param {string | null | undefined} at */
export const when = (at) => (at ? moment(at, now.value) : '–');

/** The organizations of a key or an invitation; empty while there is only one. The first key has its purpose. @param {{ name: string, organization?: string, organizations?: string[] | null }} login */
export function accessWords(login) {
  if (login.name === FIRST_KEY) return t('keys_first_note');
  return severalOrganizations.value ? organizationTitles(login) || t('pick_all_organizations') : '';
}

/** What LOAD returns, which is read again regularly, and by `refresh`. @template T @param {() => Promise<T>} load @param {unknown} [input] */
export function useRefreshed(load, input) {
  const [version, setVersion] = useState(0);
  return { ...useLive(load, [version, input]), refresh: () => setVersion((n) => n + 1) };
}

/** The keys and invitations, which only admins can read. Whom they belong to depends on RECEIVERS. @param {unknown} receivers */
export function useAccess(receivers) {
  const load = async () => (may('admin') ? Promise.all([getAll('/keys'), getAll('/invitations')]) : null);
  const { value, error, refresh } = useRefreshed(load, receivers);
  return { keys: value?.[0] ?? [], invitations: value?.[1] ?? [], isLoading: may('admin') && !value && !error, error, refresh };
}

/** @typedef {ReturnType<typeof useAccess>} Access */
