import { useApi } from '../../lib/resource.js';
import { link } from '../../ui/inline.js';
import { notice, paragraph } from '../../ui/states.js';
import { component } from '../../vendor/vendor.js';

const SHOWN_MAX = 5;

/** @param {Api['UnmatchedJobs']} group @param {Api['Job']} job */
const includes = (group, { type, tags = [] }) => group.type === type && group.tags.join() === tags.join();

/** Names the pending jobs of a queue that no worker accepts. */
export const Unmatched = component(
  /** @param {{ queue: string, job?: Api['Job'] }} props `job` selects only the group that it belongs to */
  ({ queue, job }) => {
    const { data } = useApi('/queues/{queue}/unmatched', { queue }, 5000);
    const advice = paragraph([
      'Start a worker for them, or cancel them. ',
      link('Show what the workers accept', ['queues', queue]),
    ]);
    return data?.items
      .filter((group) => !job || includes(group, job))
      .slice(0, SHOWN_MAX)
      .map(({ summary }) => notice('warn', `${summary}.`, advice));
  },
);
