import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';
import { dryRunView } from './dry-run.js';
import { parseRules, ruleLine, ruleOptions } from './rules.js';

/** @typedef {Record<'rules' | 'fallback' | 'matches' | 'dead' | 'sample', string>} Values */

/** @param {Api['Route']} [route] @returns {Record<keyof Values, import('../../ui/field.js').Field>} */
const ruleFields = (route) => ({
  rules: {
    label: 'Rules',
    type: 'textarea',
    value: route?.rules.map(ruleLine).join('\n'),
    placeholder: 'json:/total >= 100 -> large-orders\nheader:region in (de, fr) and key starts-with shop- -> orders-eu',
    help: 'One CONDITION -> TOPIC per line. Test key, header:NAME or json:/POINTER with =, !=, <, <=, >, >=, starts-with, in (A, B) or exists, and combine tests with and, or and not.',
  },
  matches: {
    label: 'Applies',
    choices: [
      ['', 'First match'],
      ['all', 'Every match'],
    ],
    value: route?.all_matches ? 'all' : '',
    half: true,
  },
  fallback: {
    label: 'Default target',
    value: route?.default_target,
    placeholder: 'None: other records are not copied',
    half: true,
  },
  dead: {
    label: 'Dead-letter topic',
    value: route?.dead_letter_topic,
    placeholder: route?.dead_letter_topic ?? 'NAME-dead',
    half: true,
  },
  sample: { label: 'Recent records to preview', type: 'number', placeholder: '20, at most 1,000', half: true },
});

/** @param {Values} values @param {Api['Route']} [route] */
const options = ({ rules, matches, fallback, dead }, route) => ({
  rule: ruleOptions(rules, route?.rules),
  'all-matches': !!matches,
  default: fallback,
  'dead-letter-topic': dead !== route?.dead_letter_topic && dead,
});

/** @param {Values} values @param {Api['Route']} [route] @returns {Api['RouteDraft']} */
const draft = ({ rules, matches, fallback, dead }, route) => ({
  rules: parseRules(rules, route?.rules),
  all_matches: !!matches,
  default_target: fallback || undefined,
  dead_letter_topic: dead || undefined,
});

/** @param {Values} values */
const dryRun = ({ sample }) => ({ dry_run: true, sample: optional(sample, Number) });

/** @param {Values & Record<'name' | 'source' | 'start', string>} values */
const newRoute = (values) => ({
  name: values.name,
  source: values.source,
  from_beginning: !!values.start,
  ...draft(values),
});

/** @param {string} [source] */
export const createRoute = (source) =>
  openAction({
    title: 'Create route',
    about: 'Copies records of the source to other topics, which must exist. The preview changes nothing.',
    wide: true,
    fields: {
      name: { label: 'Name', required: true, half: true },
      source: { label: 'Source topic', value: source, required: true, half: true },
      ...ruleFields(),
      start: {
        label: 'Copies',
        choices: [
          ['', 'New records'],
          ['all', 'Existing and new records'],
        ],
        half: true,
      },
    },
    command: (values) =>
      cli('gq-admin create-route', [values.name || 'NAME'], {
        from: values.source || 'TOPIC',
        'from-beginning': !!values.start,
        ...options(values),
      }),
    plan: (values) => api('post', '/routes', {}, { ...newRoute(values), ...dryRun(values) }),
    review: dryRunView,
    async run(values) {
      await api('post', '/routes', {}, newRoute(values));
      navigate(['routes', values.name]);
      return `Created route ${values.name}.`;
    },
  });

/** @param {Api['Route']} route */
export const alterRoute = (route) =>
  openAction({
    title: `Change route ${route.name}`,
    about: `Applies to records that are appended to ${route.source} from now on. A backlog keeps its earlier rules.`,
    wide: true,
    fields: ruleFields(route),
    command: (values) => cli('gq-admin alter-route', [route.name], options(values, route)),
    plan: (values) =>
      api('put', '/routes/{route}', { route: route.name }, { ...draft(values, route), ...dryRun(values) }),
    review: dryRunView,
    async run(values) {
      await api('put', '/routes/{route}', { route: route.name, expected_id: route.id }, draft(values, route));
      return `Changed route ${route.name}.`;
    },
  });
