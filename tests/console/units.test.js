import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { cli } from '#console/lib/cli.js';
import { errorLine } from '#console/lib/failure.js';
import {
  bytes,
  dateTime,
  duration,
  exactBytes,
  exactDuration,
  parseBytes,
  parseDuration,
} from '#console/lib/format.js';
import { indentJson } from '#console/lib/json.js';
import { schemaOf } from '#console/ui/schema.js';
import { shell } from './support/cluster.js';
import { MARKUP, TRACEBACK } from './support/seed.js';

test('the console is smaller than 180 KB with each file compressed separately', (t) => {
  const root = new URL('.', import.meta.resolve('#console/index.html'));
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(js|css|html|svg)$/.test(name),
  );
  const total = files.reduce((sum, name) => sum + gzipSync(readFileSync(new URL(name, root))).length, 0);
  t.diagnostic(`${total} bytes in ${files.length} files`);
  assert.ok(files.includes('vendor/vendor.js') && total < 180 * 1024);
});

test('indenting JSON changes only the whitespace between tokens', () => {
  assert.equal(
    indentJson('{"a":[-0.10E+2,{}],"a":"\\\\\\", {"}')?.join(''),
    '{\n  "a": [\n    -0.10E+2,\n    {}\n  ],\n  "a": "\\\\\\", {"\n}',
  );
  assert.equal(indentJson('{"cut": "of'), undefined);
});

test('a schema id is not read from numbers or other binary data', () => {
  /** @param {string} hex */
  const read = (hex) => {
    const data = Buffer.from(hex, 'hex');
    return schemaOf({ encoding: 'base64', data: data.toString('base64'), size: data.length, truncated: false });
  };
  assert.deepEqual(read('00000186a1ff01'), { id: 100_001, json: undefined });
  assert.deepEqual(read('0000000003'), { id: 3, json: undefined });
  assert.deepEqual(read('00000000035b315d'), { id: 3, json: '[1]' });
  assert.deepEqual(read('00000000035b22ff225d'), { id: 3, json: undefined });
  const others = {
    int: '0000002a',
    'small long': '000000000000002a',
    timestamp: '000001a3185c5000',
    'id 0': '0000000000ff',
    UTF16: '006800690021',
    'other first byte': '0100000003ff',
  };
  for (const [name, hex] of Object.entries(others)) assert.equal(read(hex), undefined, name);
});

test('sizes are parsed as on the command line, and edited without rounding', () => {
  assert.deepEqual(['0', '512 b', '64kb', '3GiB'].map(parseBytes), [0, 512, 65_536, 3 * 2 ** 30]);
  assert.deepEqual([1025, 1536 * 1024, 2 ** 50].map(exactBytes), ['1025', '1536KB', '1024TB']);
  for (const text of ['', '1.5MB', '-1', '10M', '9000TB']) assert.throws(() => parseBytes(text), /Invalid size/, text);
});

test('durations, sizes and times are formatted at their boundaries', () => {
  assert.deepEqual([0, 999, 59_999, 60_000, 90_061_000, undefined].map(duration), [
    '0s',
    '999ms',
    '59s',
    '1m',
    '1d 1h',
    '–',
  ]);
  assert.deepEqual([0, 1023, 1536, 2 ** 40].map(bytes), ['0 B', '1023 B', '1.5 KB', '1 TB']);
  assert.equal(dateTime(9e15), '9000000000000000');
  for (const ms of [0, 1500, 90_000, 86_400_000]) assert.equal(parseDuration(exactDuration(ms)), ms);
  assert.throws(() => parseDuration('10'), /expected: a number with a unit/);
});

test('the error line of a failure is found in stack traces and in output', () => {
  const lines = {
    '': '',
    'SMTP 550': 'SMTP 550',
    [TRACEBACK]: "KeyError: 'price'",
    [`ValueError: first\n${TRACEBACK}`]: 'ValueError: first',
    [`exit code 1: log\n${TRACEBACK}\nmore`]: "exit code 1: KeyError: 'price'",
    'exit code 1: a.js:1\nTypeError: boom\n    at f (a.js:1)\n\nNode.js v20': 'exit code 1: TypeError: boom',
    'exit code 65: 1\r\nDISKFULL\r\n': 'exit code 65: DISKFULL',
  };
  assert.deepEqual(Object.keys(lines).map(errorLine), Object.values(lines));
});

test('command lines keep their arguments intact', async () => {
  assert.equal(await shell(cli('printf %s', [MARKUP])), MARKUP);
  assert.equal(
    cli('gq', ['-a'], { partition: 0, key: '-b', empty: '', off: false }),
    'gq --partition 0 --key=-b -- -a',
  );
});
