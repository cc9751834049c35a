import { route } from '../lib/router.js';
import { brokerScreen } from '../screens/cluster/broker.js';
import { brokersScreen } from '../screens/cluster/brokers.js';
import { connectionsScreen } from '../screens/cluster/connections.js';
import { doctorScreen } from '../screens/cluster/doctor.js';
import { partitionsScreen } from '../screens/cluster/partitions.js';
import { exchangesScreen } from '../screens/exchanges/list.js';
import { groupScreen } from '../screens/groups/group.js';
import { groupsScreen } from '../screens/groups/list.js';
import { batchScreen } from '../screens/jobs/batch.js';
import { jobScreen } from '../screens/jobs/job.js';
import { jobQueuesScreen, jobsScreen } from '../screens/jobs/list.js';
import { movesScreen } from '../screens/moves/list.js';
import { overviewScreen } from '../screens/overview.js';
import { deadLetterScreen } from '../screens/queues/dead-letters.js';
import { queuesScreen } from '../screens/queues/list.js';
import { queueScreen } from '../screens/queues/queue.js';
import { recordScreen } from '../screens/records/record.js';
import { routesScreen } from '../screens/routes/list.js';
import { routeScreen } from '../screens/routes/route.js';
import { scheduledTopicsScreen, schedulesScreen } from '../screens/schedules/list.js';
import { accountScreen } from '../screens/security/account.js';
import { needsCluster } from '../screens/security/denied.js';
import { securityScreen } from '../screens/security/security.js';
import { userScreen } from '../screens/security/user.js';
import { topicsScreen } from '../screens/topics/list.js';
import { topicScreen } from '../screens/topics/topic.js';
import { transactionsScreen } from '../screens/transactions.js';
import { link } from '../ui/inline.js';
import { card, Heading } from '../ui/layout.js';
import { empty, failure } from '../ui/states.js';
import { component, h, useErrorBoundary } from '../vendor/vendor.js';

/** Each `*` becomes an argument of the screen. @type {Record<string, (...params: string[]) => View>} */
const ROUTES = {
  '': overviewScreen,
  topics: topicsScreen,
  'topics/*': topicScreen,
  'topics/*/records/*/*': recordScreen,
  groups: groupsScreen,
  'groups/*': groupScreen,
  transactions: transactionsScreen,
  routes: routesScreen,
  'routes/*': routeScreen,
  queues: queuesScreen,
  'queues/*': queueScreen,
  'queues/*/dead-letters/*': deadLetterScreen,
  exchanges: exchangesScreen,
  jobs: jobQueuesScreen,
  'jobs/*': jobsScreen,
  'jobs/*/*': jobScreen,
  'jobs/*/batches/*': batchScreen,
  schedules: scheduledTopicsScreen,
  'schedules/*': schedulesScreen,
  brokers: needsCluster('Brokers', brokersScreen),
  'brokers/*': needsCluster('Brokers', brokerScreen),
  partitions: partitionsScreen,
  moves: needsCluster('Moves', movesScreen),
  connections: connectionsScreen,
  doctor: doctorScreen,
  security: securityScreen,
  'security/users/*': userScreen,
  account: accountScreen,
};

function Routed() {
  const { path } = route.value;
  for (const [pattern, screen] of Object.entries(ROUTES)) {
    const parts = pattern.split('/').filter(Boolean);
    if (parts.length === path.length && parts.every((part, i) => part === '*' || part === path[i])) {
      return screen(...path.filter((_, i) => parts[i] === '*'));
    }
  }
  return [
    Heading({ title: 'Page not found' }),
    card(empty('search', 'The console has no such page', link('Go to the overview', []))),
  ];
}

/** Must be keyed by the path, because each screen calls its own hooks. */
export const Screen = component(() => {
  const [error] = useErrorBoundary((cause) => reportError(cause));
  return error ? [Heading({ title: 'This page cannot be shown' }), failure(error)] : h(Routed, null);
});
