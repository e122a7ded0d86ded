// SPDX-License-Identifier: MIT
// Converts targets between the forms of the check types. Pasted text is read by the coordinator (editor/list.js).

/** @typedef {{ type: string, target: string, name: string, request?: { tls?: boolean }, expect?: object }} Target */

const IP = /^(\d{1,3}\.){3}\d{1,3}$|^[0-9a-f]*:[0-9a-f:]*:[0-9a-f]*$/i;

// This covers at least the names of proto/base/url_keys.c.
const KEY = /(?<=[?&])[\w.-]*(key|auth(orization)?|sig(nature)?|pass(word|wd)?|pwd|jwt|token|secret|credential)=(?!\{\{)[^&#]+&?/gi;

/** A name for a monitor that has none: its address without keys, and without what all addresses have. @param {string} target */
export const nameOf = (target) =>
  target
    .replace(/^(https?|wss?):\/\//i, '')
    .replace(KEY, '')
    .replace(/[?&]$/, '')
    .replace(/\/$/, '');

/** Whether the host of TARGET is a name, not an address. @param {string} target */
export const isNamed = (target) => !IP.test(target) && !/^(\[|[\d.]+(?![\w.-]))/.test(nameOf(target));

/** A text of a page that its visitors see, which the page had to contain from now on: its title, else the first words. @param {string} html */
export function textOf(html) {
  const title = /<title[^>]*>\s*([^<\r\n]{2,80})/i.exec(html)?.[1];
  const words = title ?? /(?:^|>)\s*([^<>\s][^<>\r\n]{3,80})/.exec(html.replace(/<(script|style)[\s\S]*?(<\/\1>|$)/gi, ''))?.[1];
  return words?.trim() ?? '';
}

/** A list that people write with commas. @param {string} text */
export const listOf = (text) =>
  text
    .split(/[,、]/)
    .map((x) => x.trim())
    .filter(Boolean);

/** The form of a type that the user has chosen, before any option is entered. @param {Target} target */
export const blankForm = ({ name, type, target }) => ({
  name,
  type,
  target,
  ...(type === 'journey' && { steps: [{}] }),
});

/** TARGET in the form that TYPE takes. A text that is no address stays as it is. @param {string} target @param {string} type */
export function asType(target, type) {
  if (!/^[^\s.:]*[.:]\S*$/.test(target)) return target;
  const [, scheme = '', host = '', given, path = ''] =
    /^(?:(\w+):\/\/)?(?:[^/@]*@)?(\[.*?\]|[^:/?#]*)(?::(\d+))?(.*)/.exec(bracketed(target)) ?? [];
  // The rule for a missing scheme is that of lists/targets.c.
  const isPlain = /^(http|ws)$/i.test(scheme) || (!/^(https|wss)$/i.test(scheme) && Number(given ?? 443) % 1000 !== 443),
    port = given ? `:${given}` : '',
    url = `${isPlain ? '' : 's'}://${host}${port}${path || '/'}`;
  /** @type {Record<string, string>} */
  const targets = { websocket: `ws${url}`, tls: host + port, ntp: host + port, program: '', heartbeat: '' };
  for (const name of ['http', 'redirect', 'journey', 'browser']) targets[name] = `http${url}`;
  for (const name of ['tcp', 'udp', 'grpc']) targets[name] = host + (port || (isPlain ? ':80' : ':443'));
  return targets[type] ?? host.replace(/[[\]]/g, '');
}

/** @param {string} target */
const bracketed = (target) => (IP.test(target) && target.includes(':') ? `[${target}]` : target);
