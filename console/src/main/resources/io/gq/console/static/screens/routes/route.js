import { count } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { actionButton } from '../../ui/action.js';
import { Flow } from '../../ui/flow.js';
import { highlight, link } from '../../ui/inline.js';
import { Heading, panel, stats } from '../../ui/layout.js';
import { incomplete, loaded } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';
import { deleteRoute, pauseButton } from './actions.js';
import { alterRoute } from './editor.js';
import { rulesOf, stateBadge, topicLink } from './list.js';

const DeadLetterCount = component(
  /** @param {{ topic: string }} props */
  ({ topic }) => link(highlight(useApi('/topics/{topic}', { topic }, 5000).data?.records, 'bad'), ['topics', topic]),
);

/** @param {string} name */
export function routeScreen(name) {
  const resource = useApi('/routes/{route}', { route: name }, 2000);
  const { data } = resource;
  return [
    Heading({
      title: name,
      parents: [link('Routes', ['routes'])],
      status: data && stateBadge(data),
      actions: data && [
        actionButton('Edit rules', () => alterRoute(data)),
        pauseButton(data),
        actionButton('Delete route', () => deleteRoute(data), { kind: 'danger' }),
      ],
    }),
    loaded(resource, (item) => [
      incomplete('partitions', item.unavailable_partitions),
      stats([
        ['Lag', count(item.lag)],
        ['Source', topicLink(item.source)],
        ['Applies', item.all_matches ? 'Every match' : 'First match'],
        ['Dead letters', DeadLetterCount({ topic: item.dead_letter_topic }), `in ${item.dead_letter_topic}`],
      ]),
      Flow({ kind: 'route', name }),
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
