/**
 * Splits JSON into tokens and indentation. The tokens keep their source text, because parsing would round long numbers
 * and drop repeated keys.
 * @param {string} text
 * @returns {string[] | undefined} nothing if the text is not a JSON object or array
 */
export function indentJson(text) {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  let depth = 0;
  const newline = () => `\n${'  '.repeat(Math.min(depth, 40))}`;
  return text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[-+.\w]+|\S/g)?.map((token) => {
    if (token === '{' || token === '[') {
      depth++;
      return token + newline();
    }
    if (token === '}' || token === ']') {
      depth--;
      return newline() + token;
    }
    if (token === ',') return token + newline();
    return token === ':' ? ': ' : token;
  });
}
