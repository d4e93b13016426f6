// Parses JSON into a tree that keeps lines, repeated fields and the digits of numbers, which JSON.parse loses.

/** @typedef {{line: number, kind: string, text: string, fields: [string, Node][], items: Node[]}} Node */

const TOKEN = /([ \t\r\n]*)("[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^ \t\r\n{}[\],:]*)/sy;
const MAX_DEPTH = 255;

/** @param {{line: number}} place @param {string} problem */
export const invalid = ({ line }, problem) => new Error(`Line ${line}: ${problem}.`);

/** @param {string} source @returns {Node} */
export function parseTree(source) {
  const tokens = new RegExp(TOKEN);
  let [line, token] = [1, ''];
  const malformed = () => invalid({ line }, 'the file is not valid JSON, or is incomplete');
  function advance() {
    const [, space = '', next = ''] = tokens.exec(source) ?? [];
    line += space.split('\n').length - 1;
    token = next;
  }
  function accept(/** @type {string} */ wanted) {
    if (token !== wanted) return false;
    advance();
    return true;
  }
  function members(/** @type {string} */ end, /** @type {() => unknown} */ read) {
    if (accept(end)) return;
    do read();
    while (accept(','));
    if (!accept(end)) throw malformed();
  }
  function scalar() {
    try {
      const parsed = JSON.parse(token);
      const found = { kind: parsed === null ? 'null' : typeof parsed, text: typeof parsed === 'string' ? parsed : token };
      advance();
      return found;
    } catch {
      throw malformed();
    }
  }
  /** @returns {Node} */
  function value(/** @type {number} */ depth) {
    /** @type {Node} */
    const node = { line, kind: token === '{' ? 'object' : 'array', text: '', fields: [], items: [] };
    if (depth > MAX_DEPTH) throw malformed();
    if (accept('[')) members(']', () => node.items.push(value(depth + 1)));
    else if (accept('{'))
      members('}', () => {
        const name = scalar();
        if (name.kind !== 'string' || !accept(':')) throw malformed();
        node.fields.push([name.text, value(depth + 1)]);
      });
    else return { ...node, ...scalar() };
    return node;
  }
  advance();
  const root = value(0);
  if (token) throw malformed();
  return root;
}
