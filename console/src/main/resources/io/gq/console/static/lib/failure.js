const TRACEBACK = 'Traceback (most recent call last):';

/** @param {string} line */
const indented = (line) => /^\s/.test(line);

/**
 * The line of a stack trace or of a program's output that names the error. The CLI's FailureText follows the same rules.
 * @param {string} cause
 */
export function errorLine(cause) {
  const [prefix = ''] = /^exit code \d+: /.exec(cause) ?? [];
  const lines = cause
    .slice(prefix.length)
    .split(/[\r\n]/)
    .filter((line) => line.trim());
  if (!prefix && lines[0] !== TRACEBACK) return lines[0]?.trim() ?? '';
  // Python names the error after its frames, and Java and JavaScript before them.
  const start = lines.lastIndexOf(TRACEBACK);
  const afterTraceback = lines.find((line, i) => start >= 0 && i > start && !indented(line));
  const beforeFrames = lines.find((line, i) => !indented(line) && /^\s+at /.test(lines[i + 1] ?? ''));
  return prefix + (afterTraceback ?? beforeFrames ?? lines.at(-1) ?? '').trim();
}
