import assert from 'node:assert/strict';
import { audit } from './support/audit.js';
import { click, essential, fill, follow, open, row, see, seeColumn, shownCommand, submit } from './support/browser.js';
import { api, shell } from './support/cluster.js';
import { MARKUP } from './support/seed.js';

essential('an exchange is created, bound, unbound and deleted', async () => {
  await open('exchanges');
  await click('Create exchange');
  await submit('Create exchange', { Name: 'documents', Type: 'headers' });
  await seeColumn('Exchanges', 'Type', ['headers']);
  await audit('exchanges');

  await follow('documents');
  await click('Create binding');
  await fill({
    'Kind of destination': 'exchange',
    Destination: 'amq.fanout',
    'Routing key': MARKUP,
    Arguments: 'pages=(integer) 5\nformat=a=b',
  });
  await shell(await shownCommand());
  await submit('Create binding');
  await seeColumn('Bindings', 'Routing key', [MARKUP]);
  assert.deepEqual((await api('get', '/bindings', {})).items, [
    {
      source: 'documents',
      exchange: 'amq.fanout',
      routing_key: MARKUP,
      arguments: { format: 'a=b', pages: '(integer) 5' },
    },
  ]);
  await audit('bindings');

  await click('Delete', row('amq.fanout'));
  await submit('Delete binding');
  await see('Deleted the binding.');
  await open('exchanges');
  await click('Delete', row('documents'));
  await submit('Delete exchange documents', { 'Type documents to confirm': 'documents' });
  await see('No exchanges');
});
