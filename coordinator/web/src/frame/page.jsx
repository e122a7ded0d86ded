// SPDX-License-Identifier: MIT
// Loads and shows the page that the address names, below the navigation of its section.
import { useAnswer } from '../answer.js';
import { t, withAllWords } from '../i18n.js';
import { findPage, pagesOf } from '../pages.js';
import { place } from '../place.js';
import { Button } from '../ui/button.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Tabs } from './navigation.jsx';
/** @import { ComponentType } from 'preact' */
/** @import { Page } from '../pages.js' */

/** @type {Map<Page, ComponentType<any>>} */
const loaded = new Map();

export const PageLoading = () => (
  <>
    <h1 class="unseen">{t('loading')}</h1>
    <Loading rows={5} />
  </>
);

export const PageFailed = () => (
  <>
    <PageHeader title={t('page_not_loaded')} />
    <Button primary onClick={() => location.reload()}>
      {t('reload')}
    </Button>
  </>
);

/** @param {{ page: Page, props: Record<string, string> }} props */
function Loaded({ page, props }) {
  const { refused } = useAnswer(async () => loaded.has(page) || loaded.set(page, await withAllWords(page.load())), [page]);
  const Component = loaded.get(page);
  if (Component) return <Component {...props} />;
  if (!refused) return <PageLoading />;
  // The coordinator is away, or was upgraded and has files of other names. Browsers do not request a failed module again.
  return <PageFailed />;
}

export function LazyPage() {
  const path = place.value.pathname;
  // The address of a section without a page of its own leads to its first page.
  const found = findPage(path) ?? findPage(pagesOf(path.replace(/\/$/, ''))[0]?.path ?? '/');
  if (!found)
    return (
      <>
        <PageHeader title={t('not_found')} />
        <Button href="/">{t('home')}</Button>
      </>
    );
  return (
    <>
      <Tabs current={found.page} />
      <Loaded key={path} {...found} />
    </>
  );
}
