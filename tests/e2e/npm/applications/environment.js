// SPDX-License-Identifier: MIT
// Posts what a page can see of its environment to /api/report. The same script runs in a frame of another site, in a worker and in
// a service worker, because Chromium may give each a process of its own.

/** @returns {Record<string, unknown>} */
function network() {
  return { onLine: navigator.onLine, effectiveType: typeof navigator.connection.effectiveType, saveData: navigator.connection.saveData };
}

/** @param {EventTarget} source @returns {Promise<Record<string, unknown>>} */
function messageFrom(source) {
  return new Promise((resolve) => source.addEventListener('message', (event) => resolve(event.data)));
}

/** @param {string} prefix @param {object} object @returns {[string, unknown][]} the properties that are not objects or functions */
function values(prefix, object) {
  const found = [];
  for (const name in object) if (!/object|function/.test(typeof object[name])) found.push([`${prefix}.${name}`, object[name]]);
  return found;
}

const MEDIA = {
  hover: ['hover', 'none'],
  'any-hover': ['hover', 'none'],
  pointer: ['fine', 'coarse', 'none'],
  'any-pointer': ['fine', 'coarse', 'none'],
  'prefers-color-scheme': ['light', 'dark'],
  'prefers-reduced-motion': ['no-preference', 'reduce'],
  'forced-colors': ['none', 'active'],
  'display-mode': ['browser', 'standalone', 'fullscreen'],
  orientation: ['landscape', 'portrait'],
  update: ['fast', 'slow', 'none'],
};

/** @returns {Promise<Record<string, unknown>>} */
async function describePage() {
  const frame = Object.assign(document.createElement('iframe'), { src: `https://cdn.test${location.pathname}` });
  const others = [
    messageFrom(window),
    messageFrom(new Worker('/app/environment.js', { type: 'module' })),
    messageFrom(navigator.serviceWorker),
  ];
  document.body.append(frame);
  navigator.serviceWorker.register('/app/environment.js', { type: 'module' });
  const [inFrame, inWorker, inServiceWorker] = await Promise.all(others);
  document.body.style.height = '200vh';
  return Object.fromEntries([
    ...values('navigator', navigator),
    ...values('screen', screen),
    ...values('page', network()),
    ...values('frame', inFrame),
    ...values('worker', inWorker),
    ...values('serviceWorker', inServiceWorker),
    ...Object.entries(MEDIA).map(([name, all]) => [`media.${name}`, all.find((one) => matchMedia(`(${name}: ${one})`).matches)]),
    ...Object.getOwnPropertyNames(window).map((name) => [`window.${name.replace(/^cdc_.*/, 'cdc_*')}`, true]),
    ['languages', navigator.languages],
    ['clientHints', navigator.userAgentData.toJSON()],
    ['plugins', navigator.plugins.length],
    ['intl', Intl.DateTimeFormat().resolvedOptions()],
    ['visibility', document.visibilityState],
    ['focus', document.hasFocus()],
    ['pixelRatio', devicePixelRatio],
    ['viewport', [innerWidth, innerHeight]],
    ['windowFits', innerWidth <= outerWidth && outerWidth <= screen.width && innerHeight <= outerHeight && outerHeight <= screen.height],
    ['scrollbar', innerWidth > document.documentElement.clientWidth],
    ['notifications', Notification.permission],
    ['h264', document.createElement('video').canPlayType('video/mp4; codecs="avc1.42E01E"')],
  ]);
}

if ('clients' in self) {
  const report = async () => (await self.clients.matchAll({ includeUncontrolled: true }))[0].postMessage(network());
  self.addEventListener('install', (event) => event.waitUntil(report()));
} else if (!('document' in self)) {
  postMessage(network());
} else if (parent !== window) {
  parent.postMessage(network(), '*');
} else {
  describePage()
    .then((seen) => fetch('/api/report', { method: 'POST', body: JSON.stringify(seen) }))
    .then(() => document.body.prepend('Reported'));
}
