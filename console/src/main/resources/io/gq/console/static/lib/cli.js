/** Quotes one word for a POSIX shell. @param {string | number} word */
export function quote(word) {
  const text = String(word);
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/**
 * Builds a command line. Empty options are left out, and an array repeats its option.
 * @param {string} program
 * @param {(string | number)[]} args
 * @param {Record<string, string | number | boolean | string[] | null | undefined>} options
 */
export function cli(program, args = [], options = {}) {
  const flags = Object.entries(options).flatMap(([name, values]) =>
    [values].flat().flatMap((value) => {
      if (value === true) return `--${name}`;
      return value || value === 0 ? `--${name}${/^[-@]/.test(String(value)) ? '=' : ' '}${quote(value)}` : [];
    }),
  );
  const quoted = args.map(quote);
  const ambiguous = args.some((arg) => String(arg).startsWith('-'));
  return [program, ...(ambiguous ? [...flags, '--', ...quoted] : [...quoted, ...flags])].join(' ');
}

/** @param {string} line @param {string} command */
export const piped = (line, command) => `printf '%s\\n' ${quote(line)} | ${command}`;
