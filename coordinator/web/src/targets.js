// SPDX-License-Identifier: MIT
// Reads what people paste: an address, or the rows of a spreadsheet with an address somewhere in each of them.

/** @typedef {{ type: string, target: string, name: string, request?: { tls: boolean } }} Target */

const HOST = /^(?=.*[a-z])([a-z0-9_-]+\.)+[a-z0-9-]{2,}$/i;
const IP = /^(\d{1,3}\.){3}\d{1,3}$|^[0-9a-f]*:[0-9a-f:]*:[0-9a-f]*$/i;
const PORT = /^(\[[0-9a-f:]+\]|[a-z0-9_.-]+):(\d{1,5})$/i;

/** What CELL is the address of; null: it is none. @param {string} cell @returns {Omit<Target, 'name'> | null} */
export function readTarget(cell) {
  if (/^https?:\/\/[^/\s]/i.test(cell)) return { type: 'http', target: cell };
  if (/^wss?:\/\/[^/\s]/i.test(cell)) return { type: 'websocket', target: cell };
  const [, scheme, target] = /^(tcp|tls|udp|grpcs?|ntp|dns|ping):\/\/([^/\s]+)\/?$/i.exec(cell) ?? [];
  if (scheme?.toLowerCase() === 'grpcs') return { type: 'grpc', target, request: { tls: true } };
  if (scheme) return { type: scheme.toLowerCase(), target };
  if (PORT.test(cell)) return { type: 'tcp', target: cell };
  if (IP.test(cell)) return { type: 'ping', target: cell };
  const [host] = cell.split('/');
  return HOST.test(host) ? { type: 'http', target: `https://${cell}${cell === host ? '/' : ''}` } : null;
}

/** A name for a monitor that has none: its address without what all addresses have. @param {string} target */
export const nameOf = (target) => target.replace(/^(https?|wss?):\/\//i, '').replace(/\/$/, '');

/** Whether the host of TARGET is a name, not an address. @param {string} target */
export const isNamed = (target) => !IP.test(target) && !/^(\[|[\d.]+(?![\w.-]))/.test(nameOf(target));

// ---- Lists. cli/import/target_list.c has the same rules, and tests/web/lists.json tests both.

const SCHEME = /^[a-z][a-z0-9+.-]*:\/\//i;
const PADDING = /^[ \t\r\n\u00a0\u3000]+|[ \t\r\n\u00a0\u3000]+$/g;
/** The headings of the column of targets, by priority. */
const TARGET_HEADINGS = [
  /(^|[^a-z])urls?$/i,
  /^(uri|target|endpoint|link|web ?site|監視対象|対象)$/i,
  /^(host ?(name)?|domain|ホスト名?|ドメイン名?)$/i,
  /^(ip|(ip ?)?(address|アドレス))$/i,
];
const NAME_HEADING = /^((monitor|site|display) )?name$|^(monitor|title|名前|名称|モニター名|サイト名)$/i;

/** @typedef {'no_target' | 'several_targets' | 'separator'} Why */
/** @typedef {{ text: string, following: string | null }} Cell FOLLOWING is the text after an unquoted cell and its separator. */
/** @typedef {{ by: string, cells: Cell[], end: number }} Row */
/** @typedef {{ by: string, width: number, target: number, name: number }} Header */
/** @typedef {{ row: Row, why?: Why, target?: number, name?: number, isGuess?: boolean }} Reading TARGET and NAME are columns. */

/** The row of TEXT that begins AT, as in RFC 4180. Quotes that do not enclose a whole cell are text. @param {string} text @param {number} at @param {string} by */
function split(text, at, by) {
  const pattern = new RegExp(`(?: *"([^"]*(?:""[^"]*)*)" *|([^${by}\n]*))(?:(${by})|\n|$)`, 'y');
  /** @type {Cell[]} */
  const cells = [];
  pattern.lastIndex = at;
  for (;;) {
    const [, quoted, plain, separator] = pattern.exec(text) ?? [];
    const cell = (quoted?.replaceAll('""', '"') ?? plain ?? '').replace(PADDING, '').replace(/[\t\n]/g, ' ');
    cells.push({ text: cell, following: quoted === undefined && separator ? text.slice(pattern.lastIndex) : null });
    if (!separator) return { by, cells, end: pattern.lastIndex };
  }
}

/** Whether the comma or semicolon after CELL could be a part of its URL. @param {Cell} cell */
function mayContinue({ text, following }) {
  if (following === null || following[0] === ' ') return false;
  const next = /^[,;]*([^,;\n]*)/.exec(following)?.[1].replace(PADDING, '') ?? '';
  if (/[?#]/.test(text)) return true;
  if (!next || /^"| /.test(next) || SCHEME.test(next)) return false;
  return /\/.*[^/]$/.test(text.replace(SCHEME, '')) || (text.includes('/') && /[=/@]/.test(next));
}

/** A row without a header. A URL takes precedence over a cell that only looks like a host, such as ASP.NET. @param {Row} row @returns {Reading} */
function readRow(row) {
  const texts = row.cells.map((cell) => cell.text),
    urls = texts.filter((text) => SCHEME.test(text)),
    candidates = urls.length ? urls : texts.filter(readTarget);
  if (!readTarget(candidates[0] ?? '')) return { row, why: 'no_target' };
  const target = texts.indexOf(candidates[0]);
  if (row.by !== '\t' && mayContinue(row.cells[target])) return { row, why: 'separator' };
  if (candidates.some((text) => text !== candidates[0])) return { row, why: 'several_targets' };
  return { row, target, name: texts.findIndex((text, i) => text && i !== target) };
}

/** A row below a header. A single cell is a target, whichever column the header names. @param {Row} row @param {Header} header @returns {Reading} */
function readColumns(row, { width, target, name }) {
  if (row.cells.length === 1) return readRow(row);
  if (row.by !== '\t' && row.cells.slice(width).some((cell) => cell.text)) return { row, why: 'separator' };
  return readTarget(row.cells[target]?.text ?? '') ? { row, target, name } : { row, why: 'no_target' };
}

/** @param {Row} row @returns {Header | undefined} */
function asHeader({ by, cells }) {
  const texts = cells.map((cell) => cell.text),
    target = TARGET_HEADINGS.map((heading) => texts.findIndex((text) => heading.test(text))).find((i) => i >= 0);
  if (target === undefined || texts.some((text) => SCHEME.test(text) || readTarget(text))) return undefined;
  const name = texts.findIndex((text) => NAME_HEADING.test(text));
  return { by, width: texts.length, target, name: name >= 0 ? name : texts.findIndex((text, i) => text && i !== target) };
}

/** The ways to split the row that begins AT. A tab is always the separator. @param {string} text @param {number} at */
function splits(text, at) {
  const whole = split(text, at, '\t'),
    rows = whole.cells.length > 1 ? [] : [...';,'].map((by) => split(text, at, by)).filter((row) => row.cells.length > 1);
  return { whole, rows: rows.length ? rows : [whole] };
}

/**
 * The one reading of a row that has a target. If a separator may belong to a URL, the whole line is that URL where this is plausible.
 * readList() withdraws such a guess if other rows have columns.
 * @param {{ whole: Row, rows: Row[] }} ways @param {boolean} isOnlyLine @returns {Reading}
 */
function choose({ whole, rows }, isOnlyLine) {
  const readings = rows.map(readRow),
    valid = readings.filter((reading) => !reading.why),
    line = whole.cells[0].text;
  if (valid.length) return valid.length === 1 ? valid[0] : { row: whole, why: 'separator' };
  if (!readings.some((reading) => reading.why === 'separator')) return readings.find(({ why }) => why !== 'no_target') ?? readings[0];
  const isUrl = readTarget(line) && !line.includes(' ') && (isOnlyLine || /^[^,;]*[?#]/.test(line));
  return isUrl ? { row: whole, target: 0, name: -1, isGuess: true } : { row: whole, why: 'separator' };
}

/** Each row of TEXT that is neither empty nor the header. @param {string} text */
function readRows(text) {
  /** @type {(Reading & { line: number })[]} */
  const readings = [];
  /** @type {Header | undefined} */
  let header;
  let hasTarget = false;
  const isOnlyLine = !text.replace(PADDING, '').includes('\n');
  for (let at = 0, line = 1; at < text.length; ) {
    const ways = splits(text, at),
      reading = header ? readColumns(split(text, at, header.by), header) : choose(ways, isOnlyLine),
      heading = header || hasTarget || reading.why !== 'no_target' ? undefined : ways.rows.find(asHeader),
      { cells, end } = heading ?? reading.row;
    if (heading) header = asHeader(heading);
    else if (cells.some((cell) => cell.text)) readings.push({ ...reading, line });
    hasTarget ||= !reading.why;
    line += text.slice(at, end).split('\n').length - 1;
    at = end;
  }
  return readings;
}

/** The monitors of a list, one for each row, and the line numbers of the rows that cannot be read. @param {string} text */
export function readList(text) {
  const readings = readRows(text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n'));
  const hasColumns = readings.some(({ row, why }) => !why && row.cells.length > 1);
  /** @type {Target[]} */
  const found = [];
  /** @type {number[]} */
  const unread = [];
  for (const { row, line, why, target = -1, name = -1, isGuess } of readings) {
    const read = why || (isGuess && hasColumns) ? null : readTarget(row.cells[target].text);
    if (read) found.push({ ...read, name: row.cells[name]?.text || nameOf(read.target) });
    else unread.push(line);
  }
  return { found, unread };
}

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

/** The monitor that an address becomes. @param {Target} target */
export const withDefaults = ({ name, type, ...rest }) => ({
  name,
  type,
  ...rest,
  ...(type === 'http' && { expect: { follow: true } }),
  ...(type === 'journey' && { steps: [{}] }),
});

/** FOUND, with its target in the form that TYPE takes. @param {Target} found @param {string} type @returns {Target} */
export function asType(found, type) {
  if (type === found.type) return found;
  const [, scheme = '', host = '', given, path = ''] =
    /^(?:(\w+):\/\/)?(?:[^/@]*@)?(\[.*?\]|[^:/?#]*)(?::(\d+))?(.*)/.exec(bracketed(found.target)) ?? [];
  const isPlain = /^(http|ws)$/i.test(scheme),
    port = given ? `:${given}` : '',
    url = `${isPlain ? '' : 's'}://${host}${port}${path || '/'}`;
  /** @type {Record<string, string>} */
  const targets = { websocket: `ws${url}`, tls: host + port, ntp: host + port, program: '', heartbeat: '' };
  for (const name of ['http', 'redirect', 'journey', 'browser']) targets[name] = `http${url}`;
  for (const name of ['tcp', 'udp', 'grpc']) targets[name] = host + (port || (isPlain ? ':80' : ':443'));
  return { name: found.name, type, target: targets[type] ?? host.replace(/[[\]]/g, '') };
}

/** @param {string} target */
const bracketed = (target) => (IP.test(target) && target.includes(':') ? `[${target}]` : target);
