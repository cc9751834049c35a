const GROUP = /^<!-- tabs -->\n(.*?)^<!-- \/tabs -->$/gms;
const LABEL = /^\*\*([\w ]+)\*\*$/gm;

/**
 * Turns alternatives that are readable as plain Markdown into tabs. They stand between the comments `tabs` and `/tabs`, and each starts
 * with its label in bold, on a line of its own.
 *
 * @param {string} page
 */
export function withTabs(page) {
  const converted = page.replace(GROUP, (_, /** @type {string} */ body) => {
    if (body.trimStart().search(LABEL) !== 0) throw new Error('A group of tabs must start with a label in bold.');
    return `:::tabs key:language\n${body.trim().replace(LABEL, '== $1')}\n:::`;
  });
  if (/^<!-- \/?tabs -->$/m.test(converted)) throw new Error('The comments "tabs" and "/tabs" must come in pairs.');
  return converted;
}
