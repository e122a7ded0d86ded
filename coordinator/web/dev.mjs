// SPDX-License-Identifier: MIT
// usage: node dev.mjs FOLDER URL PORT    (by make web-dev) serves the dashboard from its sources in FOLDER, on 127.0.0.1:PORT.
// esbuild builds it after each change, and the page reloads. All other requests go to the coordinator at URL.
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { resolve } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { context } from 'esbuild';
import { bundleOptions } from './bundle.mjs';

const [folder, url = '', port = ''] = process.argv.slice(2);
if (!/^https?:\/\/[^/]+\/?$/.test(url) || !/^\d+$/.test(port) || Number(port) > 65535) {
  console.error(`COORDINATOR is '${url}' and WEB_PORT '${port}'; accepted: make web-dev COORDINATOR=http://HOST:PORT [WEB_PORT=NUMBER]`);
  process.exit(2);
}
const coordinator = new URL(url);

const bundler = await context({
  ...bundleOptions(folder),
  outdir: 'assets',
  entryNames: '[name]',
  sourcemap: true,
  nodePaths: [resolve('node_modules')],
  logLevel: 'warning',
});
const assets = new URL(`http://127.0.0.1:${(await bundler.serve({ host: '127.0.0.1', port: 0 })).port}`);
// The first build of the server counts as a change, which would reload a page during its login. esbuild prints the errors itself.
await bundler.rebuild().catch(() => {});
await bundler.watch();

/** It is a file, because the page keeps the coordinator's Content-Security-Policy. */
const RELOAD = "new EventSource('/esbuild').addEventListener('change', () => location.reload());\n";

const page = () =>
  readFileSync(resolve(folder, 'index.html'), 'utf8')
    .replace('{css}', 'style.css')
    .replace('{js}', 'app.js')
    .replace('<body>', '<script type="module" src="/reload.js"></script>\n<body>');

/**
 * Sends REQUEST to PATH at SERVER. It asks for no compression, so that pages can be read.
 * @param {URL} server @param {string} path @param {http.IncomingMessage} request @param {AbortSignal} signal
 * @returns {Promise<http.IncomingMessage>}
 */
const forward = (server, path, request, signal) =>
  new Promise((succeed, fail) => {
    const headers = { ...request.headers, host: server.host, 'accept-encoding': 'identity' };
    const sent = (server.protocol === 'https:' ? https : http).request(server, { path, method: request.method, headers, signal }, succeed);
    request.pipe(sent.on('error', fail));
  });

/** @param {http.IncomingMessage} request @param {http.ServerResponse} response */
async function serve(request, response) {
  const path = request.url ?? '/';
  // Another site could otherwise reach the coordinator through a name that it resolves to 127.0.0.1.
  if (!/^(127\.0\.0\.1|localhost)(:\d+)?$/.test(request.headers.host ?? '')) return response.writeHead(403).end('Use 127.0.0.1.\n');
  if (path === '/reload.js') return response.writeHead(200, { 'content-type': 'text/javascript' }).end(RELOAD);

  const closed = new AbortController();
  response.on('close', () => closed.abort());
  const isBuilt = /^\/(esbuild|assets\/[\w.-]+\.(js|css|map))$/.test(path);
  const reply = await forward(isBuilt ? assets : coordinator, isBuilt ? path.replace('/assets', '') : path, request, closed.signal);
  const { statusCode = 502, headers } = reply;
  if (!headers['content-type']?.startsWith('text/html')) {
    response.writeHead(statusCode, headers).flushHeaders(); // a stream may be silent for long
    return pipeline(reply, response, () => {});
  }
  // The coordinator knows which paths are the dashboard's. Its other pages, such as status pages, stay as they are.
  const html = await text(reply);
  if (!html.includes('src="/assets/app.')) return response.writeHead(statusCode, headers).end(html);
  const { etag: _tag, 'content-length': _length, ...kept } = headers;
  response.writeHead(statusCode, { ...kept, 'cache-control': 'no-store' }).end(page());
}

const server = http.createServer((request, response) =>
  serve(request, response).catch((error) => {
    if (response.headersSent) response.destroy();
    else response.writeHead(502, { 'content-type': 'text/plain' }).end(`${coordinator.origin}: ${error.message}\n`);
  }),
);
server.on('error', (error) => {
  console.error(`${error.message}; WEB_PORT=NUMBER chooses another port`);
  process.exit(1);
});
server.listen(Number(port), '127.0.0.1', () => console.log(`The dashboard is at http://127.0.0.1:${server.address().port}/`));
