import assert from 'node:assert/strict';
import { audit } from './support/audit.js';
import {
  button,
  click,
  column,
  essential,
  fill,
  follow,
  open,
  scenario,
  seeColumn,
  submit,
} from './support/browser.js';
import { api } from './support/cluster.js';
import { MARKUP, ORDERS, produce } from './support/seed.js';

/** @param {string} group */
const committed = async (group) =>
  (await api('get', '/groups/{group}', { group })).offsets.map((offset) => offset.committed);

essential('an offset reset does what its plan showed, and undo restores the offsets', async () => {
  await open('groups/billing');
  await click('Reset offsets');
  await click('Preview changes');
  await seeColumn('Plan', 'New', [0, 0, 0]);
  await fill({ 'Reset to': 'The end' });
  assert.equal(await button('Reset offsets of billing').count(), 0, 'an edit must discard the plan');
  await click('Preview changes');
  const planned = (await column('Plan', 'New')).map(Number);
  assert.equal(
    planned.reduce((a, b) => a + b),
    ORDERS,
  );
  assert.deepEqual(await committed('billing'), [100, 100, 100]);
  await audit('dialog-reset-offsets');

  await produce('orders', { value: 'written after the plan' });
  await submit('Reset offsets of billing');
  assert.deepEqual(await committed('billing'), planned);
  await seeColumn('Offsets', 'Committed', planned);

  await click('Undo reset');
  await submit('Restore offsets of billing');
  assert.deepEqual(await committed('billing'), [100, 100, 100]);
});

scenario('only a group without members can be deleted', async () => {
  await open('groups/search-indexer');
  assert.ok(await button('Delete group').isDisabled());
  await follow('Consumer groups');
  await seeColumn('Groups', 'Subscribed topics', ['–', '–', '–', 1]);
  await follow(MARKUP);
  await click('Delete group');
  await submit(`Delete group ${MARKUP}`, { [`Type ${MARKUP} to confirm`]: MARKUP });
  await seeColumn('Groups', 'Group', ['billing', 'fraud-detection', 'search-indexer']);
});
