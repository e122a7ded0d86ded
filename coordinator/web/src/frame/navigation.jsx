// SPDX-License-Identifier: MIT
// The main navigation, and the tabs of a section.
import { Activity, Bell, ChartColumn, Globe, MapPin, Menu, Settings, Users, Wrench, X } from 'lucide';
import { useEffect, useState } from 'preact/hooks';
import { session } from '../api.js';
import { t } from '../i18n.js';
import { findPage, pagesOf, sectionOf } from '../pages.js';
import { place } from '../place.js';
import { alerts } from '../store.js';
import { Button } from '../ui/button.jsx';
import { Icon } from '../ui/icon.jsx';
/** @import { Page } from '../pages.js' */

/** The address of each section, the key of its name, and its icon. @type {[string, string, import('../ui/icon.jsx').IconNode][]} */
const SECTIONS = [
  ['/', 'overview', Activity],
  ['/regions', 'regions', MapPin],
  ['/alerts', 'alerts', Bell],
  ['/notifications', 'nav_notifications', Users],
  ['/settings/maintenance', 'maintenance', Wrench],
  ['/settings/status-pages', 's_pages', Globe],
  ['/reports', 'reports', ChartColumn],
  ['/settings', 'settings', Settings],
];

/** @param {boolean} is @returns {'page' | undefined} */
const here = (is) => (is ? 'page' : undefined);

/** A section that has no address of its own leads to its first page. @param {string} section */
const entryOf = (section) => (section === '/settings' || findPage(section) ? section : (pagesOf(section)[0]?.path ?? section));

/** CHILDREN follow the sections. @param {{ children: import('preact').ComponentChildren }} props */
export function Navigation({ children }) {
  const path = place.value.pathname,
    page = findPage(path)?.page,
    section = page ? sectionOf(page) : path;
  const [open, setOpen] = useState(false);
  useEffect(() => {
    if (!open) return;
    const listening = new AbortController();
    /** @param {Event} event */
    const close = (event) => {
      const button = document.getElementById('open-navigation');
      if (event instanceof KeyboardEvent ? event.key !== 'Escape' : button && event.composedPath().includes(button)) return;
      if (event instanceof KeyboardEvent) button?.focus();
      setOpen(false);
    };
    for (const type of ['click', 'keydown']) addEventListener(type, close, listening);
    return () => listening.abort();
  }, [open]);
  const count = alerts.value.length > 0 && <b>{alerts.value.length}</b>;
  return (
    <>
      <Button ghost id="open-navigation" class="open-navigation" aria-expanded={open} onClick={() => setOpen(!open)}>
        <Icon of={open ? X : Menu} />
        <span class="unseen">{t('menu')}</span>
        {count}
      </Button>
      <nav aria-label={t('menu')}>
        {SECTIONS.filter(([address]) => address === '/' || session.value?.kind !== 'wall').map(([address, title, icon]) => (
          <a key={address} href={entryOf(address)} aria-current={here(address === section)}>
            <Icon of={icon} />
            {t(title)}
            {address === '/alerts' && count}
          </a>
        ))}
        {children}
      </nav>
    </>
  );
}

/** A page without a group is a group of its own. @param {Page | undefined} page */
const groupOf = (page) => page?.group ?? page?.title ?? '';

/** The groups of the section of CURRENT, and below them the pages of its group. @param {{ current: Page }} props */
export function Tabs({ current }) {
  const section = sectionOf(current),
    pages = pagesOf(section);
  const holder = pages.findLast((p) => `${current.path}/`.startsWith(`${p.path}/`)),
    group = groupOf(holder);
  const firsts = pages.filter((p) => p === pages.find((other) => groupOf(other) === groupOf(p))),
    siblings = pages.filter((p) => groupOf(p) === group);
  return firsts.length < 2 ? null : (
    <div class="tabs-of-section">
      <nav class="section" aria-label={t(SECTIONS.find(([address]) => address === section)?.[1] ?? '')}>
        {firsts.map((p) => (
          <a key={p.path} href={p.path} aria-current={groupOf(p) === group ? siblings.length > 1 || 'page' : undefined}>
            {t(groupOf(p))}
          </a>
        ))}
      </nav>
      {siblings.length > 1 && (
        <nav class="section group" aria-label={t(group)}>
          {siblings.map((p) => (
            <a key={p.path} href={p.path} aria-current={here(p === holder)}>
              {t(p.title ?? '')}
            </a>
          ))}
        </nav>
      )}
    </div>
  );
}
