// SPDX-License-Identifier: MIT
// The frame around all pages: navigation, search, the bar that says when something is wrong with the view itself, and keys.
import { computed, effect, signal } from '@preact/signals';
import { render } from 'preact';
import { useEffect, useErrorBoundary } from 'preact/hooks';
import { session } from './api.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { Refused } from './api.js' */
import { Saved } from './draft/saved.jsx';
import { ChangeWarnings } from './draft/warnings.jsx';
import { headline, isDown } from './home/headline.js';
import { clock, duration, lang, t } from './i18n.js';
import { ReachBar } from './list/reach.jsx';
import { findSession } from './login/links.js';
import { Login } from './login/login.jsx';
import { Overview } from './home/overview.jsx';
import { Header } from './frame/header.jsx';
import { LazyPage, PageFailed, PageLoading } from './frame/page.jsx';
import { findPage } from './pages.js';
import { followAddress, place } from './place.js';
import { heardAt, monitors, now, ready, stale, start, status } from './store.js';
import { Messages } from './ui/messages.jsx';

const problem = signal(/** @type {Refused | null} */ (null)); // why the link that led here, or single sign-on, did not log in

/** What is shown is not the present. */
const isOld = () => stale.value || (session.value === null && ready.value);

effect(() => {
  const root = document.documentElement;
  root.lang = lang.value;
  root.classList.toggle('stale', isOld());
  root.classList.toggle('wall', place.value.searchParams.has('wall'));
  document.title = `${isOld() ? '? ' : ''}${ready.value ? `${headline(monitors.value)} – ` : ''}quorate`;
});

// A pinned tab has no title, so its icon shows an outage.
const icon = computed(() => `/assets/${monitors.value.some(isDown) ? 'outage' : 'icon'}.svg`);
effect(() => document.querySelector('link[rel=icon]')?.setAttribute('href', icon.value));

function Page() {
  const path = place.value.pathname;
  if (findPage(path)?.page.open) return <LazyPage />;
  if (session.value === undefined) return <PageLoading />;
  if (session.value === null) return <Login problem={problem.value?.message ?? ''} stranger={problem.value?.isStranger} />;
  return path === '/' ? <Overview /> : <LazyPage />;
}

function Banner() {
  const s = status.value;
  if (stale.value)
    return (
      <p class="banner bad" role="alert">
        {t('stale', { at: clock(heardAt.value), age: duration(now.value - heardAt.value) })}
      </p>
    );
  if (s?.sight_lost)
    return (
      <p class="banner bad" role="alert">
        {t('blind')}
      </p>
    );
  if (s?.store && !s.store.ok)
    return (
      <p class="banner bad" role="alert">
        {t('store_sick', { why: s.store.problem ?? s.store.results_problem ?? '' })}
      </p>
    );
  return s?.hold ? (
    <p class="banner" role="status">
      {t('hold')}
    </p>
  ) : null;
}

/**
 * Keeps an error in CHILDREN from stopping the rest of the page, and tries them again at the next address.
 * @param {{ instead?: ComponentChildren, children: ComponentChildren }} props
 */
function Guard({ instead, children }) {
  const [error, retry] = useErrorBoundary((x) => console.error(x));
  useEffect(retry, [place.value]);
  if (!error) return children;
  return (
    instead ?? (
      <p class="banner bad" role="alert">
        {t('part_failed')}
      </p>
    )
  );
}

function App() {
  const inside = Boolean(session.value);
  return (
    <>
      <a class="skip" href="#main">
        {t('skip')}
      </a>
      <div class="bar">
        <Guard>
          <Header />
        </Guard>
        <Guard>{inside && <Banner />}</Guard>
      </div>
      <Guard>{inside && <ReachBar />}</Guard>
      <Guard>{inside && <ChangeWarnings />}</Guard>
      <main id="main" tabIndex={-1}>
        <Guard instead={<PageFailed />}>
          <Page />
        </Guard>
        <Guard>
          <Saved />
          <Messages />
        </Guard>
      </main>
    </>
  );
}

/** j and k go from row to row. @param {number} step */
function walk(step) {
  const links = /** @type {HTMLElement[]} */ ([...document.querySelectorAll('main th[scope=row] a')]);
  const at = links.indexOf(/** @type {HTMLElement} */ (document.activeElement));
  links[Math.min(links.length - 1, Math.max(0, at + step))]?.focus();
}

/** @param {KeyboardEvent} event */
function press(event) {
  const field = event.target instanceof HTMLElement && event.target.matches('input, textarea, select') ? event.target : null;
  if (field && event.key === 'Escape') field.blur();
  if (field || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === 'j') walk(1);
  if (event.key === 'k') walk(-1);
  if (event.key !== '/') return;
  event.preventDefault();
  document.getElementById('search')?.focus();
}

addEventListener('keydown', press);
followAddress();
render(<App />, document.body);
findSession()
  .catch((x) => {
    problem.value = x;
    session.value = null;
  })
  .then(start);
