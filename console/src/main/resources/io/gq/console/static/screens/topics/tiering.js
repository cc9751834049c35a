import { bytes, count, NONE, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { badge, muted } from '../../ui/inline.js';
import { card, stats } from '../../ui/layout.js';
import { empty } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';

/** @param {Api['Partition']} partition */
const heldBy = ({ tier }) => (tier?.hold ? `${words(tier.hold.kind)} at ${count(tier.hold.offset)}` : muted(NONE));

/** @param {Api['Partition']} partition */
const status = ({ tier, leader }) =>
  tier?.failure ? [badge('Failing', 'bad'), ' ', tier.failure] : tier && leader ? badge('OK', 'good') : muted(NONE);

/** Where the records of each partition of a tiered topic are stored. */
export const Tiering = component(
  /** @param {{ topic: Api['Topic'] }} props */
  ({ topic }) => [
    stats([
      ['On the disks', bytes(topic.tier?.local_bytes)],
      ['In the object store', bytes(topic.tier?.remote_bytes)],
      ['Upload lag', bytes(topic.tier?.upload_lag_bytes)],
    ]),
    card(
      pagedTable(useApi('/partitions', { topic: topic.name, after: route.value.query.after }, 2000), {
        label: 'Tiered storage',
        id: ({ partition }) => String(partition),
        columns: [
          ['Partition', ({ partition }) => partition],
          ['Local start', ({ tier }) => count(tier?.local_start_offset), 'number'],
          ['Local', ({ tier }) => bytes(tier?.local_bytes), 'number'],
          ['Remote', ({ tier }) => bytes(tier?.remote_bytes), 'number'],
          ['Upload lag', ({ tier }) => bytes(tier?.upload_lag_bytes), 'number'],
          ['Disk held by', heldBy],
          ['Status', status, 'wrap'],
        ],
        empty: empty('topics', 'No partitions', 'The topic has been deleted.'),
      }),
    ),
  ],
);
