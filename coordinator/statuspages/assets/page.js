// SPDX-License-Identifier: MIT
// Improves a status page, which is complete without it: converts times to the visitor's time zone, and loads the page anew every
// minute. An update changes only the nodes that differ, so typed text, focus, selection and open details stay as they are.
(() => {
  const UPDATE_MS = 60000;
  const TIMEOUT_MS = 20000;

  // ---- times

  /** @type {Map<string, Intl.DateTimeFormat>} */
  const formats = new Map();

  /**
   * Formats are kept, because creating one takes far longer than using it.
   * @param {string} language @param {Intl.DateTimeFormatOptions} options @param {Date} date @param {string} [to] the end of a range
   */
  function format(language, options, date, to) {
    const key = JSON.stringify([language, options]);
    const found = formats.get(key) ?? new Intl.DateTimeFormat(language === 'en' ? 'en-GB' : language, options);
    formats.set(key, found);
    return to ? found.formatRange(date, new Date(to)) : found.format(date);
  }

  /** @param {Document} page */
  function localize(page) {
    const note = page.getElementById('zone');
    const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
    if (!note || !zone || zone === note.dataset.zone) return;
    const now = new Date(Number(page.getElementById('old')?.dataset.minute) * 60000);
    for (const time of page.querySelectorAll('time')) {
      if (!time.dataset.as) continue;
      const date = new Date(time.dateTime);
      const full = time.dataset.as !== 'clock';
      /** @type {Intl.DateTimeFormatOptions} */
      const options = { hour: '2-digit', minute: '2-digit' };
      if (full || date.toDateString() !== now.toDateString()) Object.assign(options, { day: 'numeric', month: 'long' });
      if (full || date.getFullYear() !== now.getFullYear()) options.year = 'numeric';
      if (full) options.timeZoneName = 'short';
      time.textContent = format(page.documentElement.lang, options, date, time.dataset.to);
    }
    note.textContent = note.dataset.local?.replace('{}', zone) ?? '';
  }

  // ---- the logo

  /** A wide logo is taken to spell the name, which is then left to screen readers. */
  function markWordmark() {
    const logo = document.querySelector('.logo');
    if (!logo) return;
    const mark = () => document.documentElement.classList.toggle('wordmark', logo.clientWidth > 2.5 * logo.clientHeight);
    new ResizeObserver(mark).observe(logo);
  }

  // ---- updates

  /** Returns what identifies a node among its siblings, even after its content has changed. @param {Node} node */
  function keyOf(node) {
    if (!(node instanceof Element)) return node.nodeName;
    const heading = node.matches('section, article, li') ? node.querySelector('h2, h3, h4')?.textContent : '';
    return `${node.nodeName} ${node.id || heading || ''}`;
  }

  /** @param {Element} old @param {Element} fresh */
  function copyAttributes(old, fresh) {
    for (const name of new Set([...old.getAttributeNames(), ...fresh.getAttributeNames()])) {
      const value = fresh.getAttribute(name);
      if (name === 'open' || value === old.getAttribute(name)) continue;
      if (value === null) old.removeAttribute(name);
      else old.setAttribute(name, value);
    }
  }

  /** Finds an old node for each fresh one: first an equal one, then one with the same key. @param {Node[]} old @param {Node[]} fresh */
  function pair(old, fresh) {
    const unused = [...old];
    /** @param {(node: Node) => boolean} fits */
    const take = (fits) => {
      const i = unused.findIndex(fits);
      return i < 0 ? undefined : unused.splice(i, 1)[0];
    };
    const equal = fresh.map((node) => take((one) => one.isEqualNode(node)));
    return { partners: fresh.map((node, i) => equal[i] ?? take((one) => keyOf(one) === keyOf(node))), unused };
  }

  /** Makes OLD equal to FRESH, whose nodes it may take. @param {Node} old @param {Node} fresh */
  function morph(old, fresh) {
    if (old.isEqualNode(fresh)) return;
    if (!(old instanceof Element && fresh instanceof Element)) {
      old.nodeValue = fresh.nodeValue;
      return;
    }
    copyAttributes(old, fresh);
    const children = [...fresh.childNodes];
    const { partners, unused } = pair([...old.childNodes], children);
    for (const node of unused) old.removeChild(node);
    let next = old.firstChild;
    children.forEach((child, i) => {
      const partner = partners[i];
      // A moved element would lose the focus, so the text before it moves instead.
      while (partner instanceof Element && next instanceof Text) next = next.nextSibling;
      if (partner && partner === next) next = next.nextSibling;
      else old.insertBefore(partner ?? child, next);
      if (partner) morph(partner, child);
    });
  }

  /** Keeps what the visitor reads in its place while CHANGE adds or removes something above it. @param {() => void} change */
  function keepingPlace(change) {
    const marks = [document.activeElement, ...document.querySelectorAll('main :is(h1, h2, h3, h4, p, input), footer')];
    const places = marks.map((mark) => ({ mark, top: mark?.getBoundingClientRect().top ?? -1 }));
    const scrolled = scrollY > 0;
    change();
    const place = places.find(({ mark, top }) => mark?.isConnected && top > 0 && top < innerHeight);
    if (scrolled && place?.mark) scrollBy(0, place.mark.getBoundingClientRect().top - place.top);
  }

  /** @param {Document} fresh */
  function show(fresh) {
    const warning = document.getElementById('old');
    const minute = warning?.dataset.minute;
    localize(fresh);
    document.title = fresh.title;
    document.documentElement.lang = fresh.documentElement.lang;
    for (const selector of ['link[rel=stylesheet]', 'link[rel=icon]']) {
      const [old, link] = [document, fresh].map((page) => page.querySelector(selector));
      if (old && link) copyAttributes(old, link);
    }
    morph(document.body, fresh.body);
    // The style sheet shows the warning after five minutes. An exported file that nobody renews must not put that off.
    if (warning?.dataset.minute === minute) return;
    for (const animation of warning?.getAnimations({ subtree: true }) ?? []) animation.currentTime = 0;
  }

  function showFailure() {
    const warning = document.getElementById('old');
    const text = warning?.dataset.failed ?? '';
    if (warning?.firstElementChild && warning.textContent !== text) warning.firstElementChild.textContent = text;
    document.body.classList.add('stale');
  }

  let timer = 0;
  let loading = false;

  // XMLHttpRequest parses the response itself, so this script never turns a string into HTML.
  function update() {
    if (loading) return;
    loading = true;
    clearTimeout(timer);
    timer = setTimeout(update, UPDATE_MS);
    const request = new XMLHttpRequest();
    request.open('GET', location.href);
    request.responseType = 'document';
    request.timeout = TIMEOUT_MS;
    request.setRequestHeader('Cache-Control', 'max-age=0');
    request.onloadend = () => {
      const fresh = request.status === 200 ? request.responseXML : null;
      loading = false;
      keepingPlace(() => (fresh?.getElementById('old') ? show(fresh) : showFailure()));
    };
    request.send();
  }

  localize(document);
  markWordmark();
  timer = setTimeout(update, UPDATE_MS);
  addEventListener('online', update);
  document.addEventListener('visibilitychange', () => document.hidden || update());
})();
