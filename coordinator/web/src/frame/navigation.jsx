// SPDX-License-Identifier: MIT
// The main navigation, and the tabs of a section.
import { may } from '../api.js';
import { t } from '../i18n.js';
import { findPage, pagesOf, sectionOf } from '../pages.js';
import { place } from '../place.js';
import { alerts } from '../store.js';
/** @import { Page } from '../pages.js' */

/** The address of each section, and the key of its name. */
const SECTIONS = [
  ['/', 'overview'],
  ['/alerts', 'alerts'],
  ['/settings/status-pages', 's_pages'],
  ['/reports', 'reports'],
  ['/settings', 'settings'],
];

/** @param {boolean} is @returns {'page' | undefined} */
const here = (is) => (is ? 'page' : undefined);

export function Navigation() {
  const path = place.value.pathname,
    page = findPage(path)?.page,
    section = page ? sectionOf(page) : path;
  return (
    <nav aria-label={t('menu')}>
      {SECTIONS.map(([href, title]) => (
        <a key={href} href={href} aria-current={here(href === section)}>
          {t(title)}
          {href === '/alerts' && alerts.value.length > 0 && <b>{alerts.value.length}</b>}
        </a>
      ))}
      {may('editor') && (
        <a href="/new" class="add" aria-current={here(path === '/new')}>
          {t('new')}
        </a>
      )}
    </nav>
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
      <nav class="section" aria-label={t(section.slice(1))}>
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
