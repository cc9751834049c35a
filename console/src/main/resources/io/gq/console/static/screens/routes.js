import { api } from '../lib/api.js';
import { cli } from '../lib/cli.js';
import { count, words } from '../lib/format.js';
import { useApi } from '../lib/resource.js';
import { navigate, route } from '../lib/router.js';
import { actionButton, openAction } from '../ui/action.js';
import { Search } from '../ui/filters.js';
import { badge, code, link, muted, row } from '../ui/inline.js';
import { card, Heading, panel, stats, toolbar } from '../ui/layout.js';
import { empty, incomplete, loaded } from '../ui/states.js';
import { pagedTable, table } from '../ui/table.js';

const TONES = /** @type {const} */ ({ running: 'good', paused: 'neutral', stalled: 'bad', unavailable: 'warn' });

/** @param {Api['Route']} item */
const stateBadge = ({ state }) => badge(words(state), TONES[state]);

/** @param {string} topic */
const topicLink = (topic) => link(topic, ['topics', topic]);

/** @param {Api['Route']} item */
const rulesOf = ({ rules, default_target }) => [
  ...rules.map(({ condition, target }) => ({ condition: code(condition), target })),
  ...(default_target ? [{ condition: muted('No rule matches'), target: default_target }] : []),
];

/** @param {Api['Route']} item */
function pauseButton({ name, state }) {
  const paused = state === 'paused';
  const verb = paused ? 'Resume' : 'Pause';
  const open = () =>
    openAction({
      title: `${verb} route ${name}`,
      about: paused
        ? 'The route continues where it stopped.'
        : 'Stops copying. The source keeps the records that have not been routed, even beyond its retention.',
      command: () => cli(`gq-admin ${verb.toLowerCase()}-route`, [name]),
      async run() {
        await api('patch', '/routes/{route}', { route: name }, { paused: !paused });
        return `${verb}d route ${name}.`;
      },
    });
  return actionButton(verb, open, { icon: paused ? 'play' : 'pause' });
}

/** @param {string} name */
const deleteRoute = (name) =>
  openAction({
    title: `Delete route ${name}`,
    about: 'Records that the route has not copied yet are not copied. Its topics are kept.',
    destructive: true,
    confirm: name,
    command: () => cli('gq-admin delete-route', [name]),
    async run() {
      await api('delete', '/routes/{route}', { route: name });
      navigate(['routes']);
      return `Deleted route ${name}.`;
    },
  });

export function routesScreen() {
  const { q, after } = route.value.query;
  return [
    Heading({ title: 'Routes', about: 'Routes copy records to other topics by their key, headers or JSON fields.' }),
    card(
      toolbar(Search({ label: 'Search routes' })),
      pagedTable(useApi('/routes', { q, after }, 2000), {
        label: 'Routes',
        id: ({ name }) => name,
        columns: [
          ['Route', ({ name }) => link(name, ['routes', name]), 'name'],
          ['State', stateBadge],
          ['Source', ({ source }) => topicLink(source), 'name'],
          ['Targets', (item) => row([...new Set(rulesOf(item).map(({ target }) => target))].map(topicLink)), 'fill'],
          ['Lag', ({ lag }) => count(lag), 'number'],
        ],
        filtered: q,
        empty: empty(
          'routes',
          'No routes',
          'Create a route on the command line.',
          "gq-admin create-route eu --from orders --rule 'header:region = eu -> orders-eu'",
        ),
      }),
    ),
  ];
}

/** @param {string} name */
export function routeScreen(name) {
  const resource = useApi('/routes/{route}', { route: name }, 2000);
  const { data } = resource;
  return [
    Heading({
      title: name,
      parents: [link('Routes', ['routes'])],
      status: data && stateBadge(data),
      actions: data && [pauseButton(data), actionButton('Delete route', () => deleteRoute(name), { kind: 'danger' })],
    }),
    loaded(resource, (item) => [
      incomplete('partitions', item.unavailable_partitions),
      stats([
        ['Lag', count(item.lag)],
        ['Source', topicLink(item.source)],
        ['Applies', item.all_matches ? 'Every match' : 'First match'],
        ['Dead letters', topicLink(item.dead_letter_topic)],
      ]),
      panel(
        'Rules',
        table({
          label: 'Rules',
          rows: rulesOf(item),
          columns: [
            ['Condition', ({ condition }) => condition, 'wrap'],
            ['Target', ({ target }) => topicLink(target), 'name'],
          ],
        }),
      ),
      panel(
        'Source partitions',
        table({
          label: 'Source partitions',
          rows: item.partitions,
          columns: [
            ['Partition', ({ partition }) => `${item.source}/${partition}`, 'name'],
            ['Problem', ({ error }) => error, 'wrap'],
            ['Lag', ({ lag }) => count(lag), 'number'],
            ['Offset', ({ offset }) => count(offset), 'number'],
            ['End offset', ({ end_offset }) => count(end_offset), 'number'],
          ],
        }),
      ),
    ]),
  ];
}
