// Checks and indents JSON as text. Parsing would round large numbers, and reorder or drop fields.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/gs;

/** Why the text is not JSON, with the position if the browser reports it; otherwise empty. @param {string} text */
export function jsonProblem(text) {
  try {
    JSON.parse(text.replace(/^\ufeff/, ''));
    return '';
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Changes only the white space of valid JSON. @param {string} text @param {boolean} compact */
export function formatJson(text, compact) {
  let depth = 0;
  const lineBreak = () => (compact ? '' : `\n${'  '.repeat(depth)}`);
  const body = (text.match(TOKEN) ?? []).map((token) => {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (token === '{' || token === '[' || token === ',') return token + lineBreak();
    if (token === '}' || token === ']') return lineBreak() + token;
    if (token === ':') return compact ? ':' : ': ';
    return token.startsWith('"') ? token : token.replace(/\s/g, '');
  });
  return (text.startsWith('\ufeff') ? '\ufeff' : '') + body.join('') + (text.endsWith('\n') ? '\n' : '');
}
