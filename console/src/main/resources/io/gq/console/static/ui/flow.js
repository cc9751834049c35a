import { compact, count, duration } from '../lib/format.js';
import { useApi } from '../lib/resource.js';
import { component, useState } from '../vendor/vendor.js';
import { button } from './buttons.js';
import { Chart } from './chart.js';
import { columns } from './layout.js';
import { incomplete, loaded, notice } from './states.js';
import { trend, withGaps } from './trend.js';

const KINDS = /** @type {const} */ ({
  topic: { subject: 'topic', arrived: 'Produced', left: 'Deleted', backlog: 'Retained' },
  queue: { subject: 'backlog', arrived: 'Arrived', left: 'Completed', backlog: 'Backlog' },
  group: { subject: 'lag', arrived: 'Produced', left: 'Committed', backlog: 'Lag' },
  route: { subject: 'lag', arrived: 'Produced', left: 'Routed', backlog: 'Lag' },
});

/** Finer than `duration`, so that the ticks of an axis differ. @param {number} [ms] */
const time = (ms = 0) => (ms < 60_000 ? `${ms < 1000 ? `${compact(ms)}m` : compact(ms / 1000)}s` : duration(ms));

/** @param {keyof typeof KINDS} kind @param {Api['Flow']} flow */
function charts(kind, flow) {
  const { arrived, left, backlog } = KINDS[kind];
  const { times, values } = withGaps(flow);
  const dead = values('dead_per_s');
  /** @type {import('./chart.js').ChartProps['series']} */
  const series = [
    [arrived, values('in_per_s')],
    [left, values('out_per_s').map((perS, i) => perS && Math.max(0, perS - (dead[i] ?? 0)))],
  ];
  if (kind === 'queue') series.push(['Dead', dead]);
  return [
    columns(
      Chart({ title: 'Records per second', times, format: compact, series }),
      Chart({ title: backlog, times, format: count, tick: compact, series: [['Records', values('backlog')]] }),
    ),
    kind === 'queue' &&
      columns(
        Chart({ title: 'Waiting time', times, format: time, series: [['Mean until delivery', values('wait_ms')]] }),
        Chart({ title: 'Duration', times, format: time, series: [['Mean until completion', values('duration_ms')]] }),
      ),
  ];
}

/** The trend of a backlog in one sentence, above the charts of the last 15 minutes. */
export const Flow = component(
  /** @param {{ kind: keyof typeof KINDS, name: string, folded?: boolean }} props `folded` hides the charts at first */
  ({ kind, name, folded }) => {
    const [chosen, setChosen] = useState(/** @type {boolean | undefined} */ (undefined));
    const shown = chosen ?? !folded;
    const path = /** @type {'/topics/{topic}/flow'} */ (`/${kind}s/{${kind}}/flow`);
    const resource = useApi(path, /** @type {{ topic: string }} */ ({ [kind]: name }), 5000);
    return loaded(resource, (flow) => {
      const { tone, text } = trend(flow, KINDS[kind].subject);
      const toggle = button(shown ? 'Hide charts' : 'Show charts', () => setChosen(!shown));
      return [
        incomplete('brokers', flow.unavailable_brokers),
        notice(tone, text, null, toggle),
        shown && charts(kind, flow),
      ];
    });
  },
);
