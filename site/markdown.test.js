import assert from 'node:assert/strict';
import { test } from 'node:test';
import { retarget } from './src/links.js';
import { withTabs } from './src/tabs.js';

test('a link follows a page that has moved', () => {
  assert.deepEqual(retarget('contents.md', '../ARCHITECTURE.md#failover', ''), {
    href: './internals/architecture.md#failover',
  });
  assert.deepEqual(retarget('internals/architecture.md', 'docs/start/concepts.md', ''), {
    href: './../start/concepts.md',
  });
});

test('a link to a source file needs the address of the repository', () => {
  const href = '../../examples/jobs';
  assert.deepEqual(retarget('develop/jobs.md', href, ''), { file: 'examples/jobs' });
  assert.deepEqual(retarget('develop/jobs.md', href, 'https://git.example/gq/blob/v1'), {
    href: 'https://git.example/gq/blob/v1/examples/jobs',
  });
  assert.throws(() => retarget('develop/jobs.md', '../../none', ''), /docs\/develop\/jobs.md links to/);
});

test('bold lines become tabs only within a group', () => {
  assert.equal(
    withTabs('**Note**\n\n<!-- tabs -->\n\n**Python**\n\n**a** $1\n\n**Node**\n\nb\n\n<!-- /tabs -->\n'),
    '**Note**\n\n:::tabs key:language\n== Python\n\n**a** $1\n\n== Node\n\nb\n:::\n',
  );
});

test('a group of tabs without a label or an end is rejected', () => {
  assert.throws(() => withTabs('<!-- tabs -->\ntext\n**Node**\n<!-- /tabs -->\n'), /label/);
  assert.throws(() => withTabs('<!-- tabs -->\n**Node**\n'), /pairs/);
});
