import { ApiError, api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { plural } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { actionButton, openAction } from '../../ui/action.js';
import { filter, Search } from '../../ui/filters.js';
import { badge, code, muted, row } from '../../ui/inline.js';
import { panel, toolbar } from '../../ui/layout.js';
import { pagedTable } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';

const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error'];

/** @param {string} id @param {Api['Setting']} setting @param {boolean} [reset] */
const changeSetting = (id, { key, value: current, startup_value }, reset) =>
  openAction({
    title: `${reset ? 'Reset' : 'Change'} ${key}`,
    about: reset
      ? `Restores the startup value: ${startup_value || 'empty'}.`
      : 'Applies immediately, and lasts until the broker restarts.',
    fields: {
      ...(!reset && {
        value: { label: 'Value', value: current, choices: key === 'logging.level' ? LOG_LEVELS : undefined },
      }),
      broker: {
        label: 'Apply to',
        value: id,
        choices: [
          [id, `Broker ${id}`],
          ['', 'All brokers'],
        ],
      },
    },
    command: ({ value, broker }) =>
      cli('gq-admin set-config', reset ? [] : [`${key}=${value}`], { reset: reset && key, broker }),
    async run({ value, broker }) {
      const { items } = await api(
        'patch',
        '/settings',
        { broker },
        reset ? { reset: [key] } : { set: { [key]: value } },
      );
      const errors = items.flatMap((item) => (item.error ? `Broker ${item.broker}: ${item.error.detail}` : []));
      const outcome = `Changed ${key} on ${plural(items.length - errors.length, 'broker')}.`;
      if (errors.length) throw new Error([outcome, ...errors].join(' '));
      return outcome;
    },
  });

export const BrokerSettings = component(
  /** @param {{ broker: string }} props */
  ({ broker }) => {
    const { q = '', show } = route.value.query;
    const { data, error } = useApi('/settings', { broker }, 10_000);
    const { settings, error: problem } = data?.items[0] ?? {};
    const level = settings?.find(({ key }) => key === 'logging.level');
    const items = settings
      ?.filter(({ key }) => key.includes(q.toLowerCase()))
      .filter(({ needs_restart, origin }) => !show || (show === 'adjustable' ? !needs_restart : origin !== 'default'));
    return panel('Settings', [
      toolbar(
        Search({ label: 'Search settings' }),
        filter('Show', 'show', [
          ['', 'All settings'],
          ['adjustable', 'Adjustable now'],
          ['changed', 'Not default'],
        ]),
        row(level && actionButton(`Log level: ${level.value}`, () => changeSetting(broker, level))),
      ),
      pagedTable(problem ? { error: new ApiError(problem) } : { data: items && { items }, error }, {
        label: 'Settings',
        columns: [
          ['Setting', ({ key }) => code(key)],
          ['Value', ({ value }) => code(value), 'wrap'],
          [
            'Origin',
            ({ origin }) => (origin === 'set-config' ? badge('Until restart', 'warn') : muted(origin)),
            'wrap',
          ],
          [
            'Actions',
            (setting) => [
              setting.origin === 'set-config' && actionButton('Reset', () => changeSetting(broker, setting, true)),
              setting.needs_restart
                ? muted('Set at startup')
                : actionButton('Edit', () => changeSetting(broker, setting)),
            ],
            'actions',
          ],
        ],
        filtered: true,
      }),
    ]);
  },
);
