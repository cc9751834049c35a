/**
 * Gives each cell of a table with three or more columns its column's heading, with which a phone shows a row as a list.
 *
 * @param {import('vitepress').MarkdownRenderer} markdown
 */
export function labelCells(markdown) {
  markdown.core.ruler.push('label-cells', ({ tokens }) => {
    /** @type {string[]} */
    let headings = [];
    let column = 0;
    tokens.forEach((token, index) => {
      if (token.type === 'table_open') headings = [];
      else if (token.type === 'tr_open') column = 0;
      else if (token.type === 'th_open')
        headings.push(tokens[index + 1]?.children?.map(({ content }) => content).join('') ?? '');
      else if (token.type === 'td_open' && headings.length > 2) token.attrSet('data-label', headings[column++] ?? '');
    });
  });
}
