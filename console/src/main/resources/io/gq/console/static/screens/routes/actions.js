import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { navigate } from '../../lib/router.js';
import { actionButton, openAction } from '../../ui/action.js';

/** @param {Api['Route']} item */
export function pauseButton({ name, id, state }) {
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
        await api('patch', '/routes/{route}', { route: name, expected_id: id }, { paused: !paused });
        return `${verb}d route ${name}.`;
      },
    });
  return actionButton(verb, open, { icon: paused ? 'play' : 'pause' });
}

/** @param {Api['Route']} route */
export const deleteRoute = ({ name, id }) =>
  openAction({
    title: `Delete route ${name}`,
    about: 'Records that the route has not copied yet are not copied. Its topics are kept.',
    destructive: true,
    confirm: name,
    command: () => cli('gq-admin delete-route', [name]),
    async run() {
      await api('delete', '/routes/{route}', { route: name, expected_id: id });
      navigate(['routes']);
      return `Deleted route ${name}.`;
    },
  });
