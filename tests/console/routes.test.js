import { cli } from '#console/lib/cli.js';
import { audit } from './support/audit.js';
import { click, follow, open, scenario, see, seeColumn, submit } from './support/browser.js';
import { api, shell } from './support/cluster.js';
import { produce } from './support/seed.js';

scenario('a route shows its rules and lag, and can be paused, resumed and deleted', async () => {
  const topics = ['clicks', 'clicks-eu', 'eu-dead'];
  for (const topic of topics) await api('put', '/topics/{topic}', { topic }, { partitions: 1 });
  const condition = 'header:region = "<b>eu</b>"';
  await shell(cli('gq-admin create-route', ['eu'], { from: 'clicks', rule: `${condition} -> clicks-eu` }));
  try {
    await open('routes');
    await seeColumn('Routes', 'Targets', ['clicks-eu']);
    await audit('routes');

    await follow('eu');
    await seeColumn('Rules', 'Condition', [condition]);
    await click('Pause');
    await submit('Pause route eu');
    await see('Paused route eu.');
    await produce('clicks', { value: 'one' });
    await seeColumn('Source partitions', 'Lag', ['1']);
    await audit('route');

    await click('Resume');
    await submit('Resume route eu');
    await seeColumn('Source partitions', 'Lag', ['0']);
    await click('Delete route');
    await submit('Delete route eu', { 'Type eu to confirm': 'eu' });
    await see('No routes');
  } finally {
    for (const topic of topics) await api('delete', '/topics/{topic}', { topic });
  }
});
