import { api } from '../../lib/api.js';
import { dateTime, plural, words } from '../../lib/format.js';
import { refresh, useResource } from '../../lib/resource.js';
import { actionButton } from '../../ui/action.js';
import { button } from '../../ui/buttons.js';
import { badge, link, muted } from '../../ui/inline.js';
import { Heading, panel } from '../../ui/layout.js';
import { loaded, notice } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { html } from '../../vendor/vendor.js';
import { denied, NEEDS_ALTER } from '../security/denied.js';
import { adoptStore, finalizeUpgrade, Verifications, verify } from './maintenance.js';

const TONES = /** @type {const} */ ({ ok: 'good', skipped: 'neutral', warning: 'warn', error: 'bad' });

/** What each check covers, and the screen with the details. @type {Record<string, [string, ...Parameters<typeof link>]>} */
const CHECKS = {
  addresses: ['The brokers reach each other at their advertised addresses.', 'Show brokers', ['brokers']],
  quorum: ['All brokers are up, and the controller has a leader.', 'Show brokers', ['brokers']],
  replicas: ['Every partition has a leader and all its replicas.', 'Show partitions', ['partitions']],
  racks: ['No majority depends on one rack, or no broker has a rack.', 'Show brokers', ['brokers']],
  disks: ['The disks are writable and have free space.', 'Show brokers', ['brokers']],
  clocks: ['The clocks of the brokers agree.', 'Show brokers', ['brokers']],
  cpu: ['The brokers rarely wait for a processor.', 'Show brokers', ['brokers']],
  files: ['The brokers are well below their limit of open files.', 'Show brokers', ['brokers']],
  versions: ['All brokers run the same version, and no upgrade is pending.', 'Show brokers', ['brokers']],
  settings: ['The brokers agree on the settings that must match.', 'Show brokers', ['brokers']],
  security: [
    'Permissions are enforced, or clients can connect only over loopback.',
    'Show the security mode',
    ['security'],
    { tab: 'mode' },
  ],
};

/** @param {Api['DoctorCheck']} check */
function result({ check, findings }) {
  const known = CHECKS[check];
  if (!findings.length) return muted(known?.[0]);
  const [, ...target] = known ?? [];
  const lines = findings.map(({ problem, action }) => html`<p><strong>${problem}</strong><br />${action}</p>`);
  return html`<div class="stack findings">${lines}${target.length !== 0 && link(...target)}</div>`;
}

/** @param {Api['DoctorReport']} report */
function summary({ status, checks }) {
  if (status === 'ok') return notice('good', `All ${checks.length} checks passed.`);
  if (status === 'skipped') return notice('info', 'No problems were found, but some checks are incomplete.');
  const findings = checks.flatMap((check) => check.findings);
  const counts = ['error', 'warning'].flatMap((severity) => {
    const total = findings.filter((finding) => finding.severity === severity).length;
    return total ? plural(total, severity) : [];
  });
  return notice(TONES[status], `Found ${counts.join(' and ')}.`);
}

/** @param {AbortSignal} abort */
const runChecks = async (abort) => ({ ...(await api('get', '/doctor', {}, undefined, abort)), timeMs: Date.now() });

export function doctorScreen() {
  const report = useResource('doctor', runChecks, 60_000);
  const denial = denied(report, NEEDS_ALTER);
  return [
    Heading({
      title: 'Doctor',
      about: 'Checks every broker, and tells you what to do about each problem.',
      actions: !denial && [
        actionButton('Verify data', verify),
        actionButton('Finalize upgrade', finalizeUpgrade),
        actionButton('Adopt object store', adoptStore),
      ],
    }),
    denial || [
      loaded(report, (data) => [
        summary(data),
        panel(
          'Checks',
          table({
            label: 'Checks',
            rows: data.checks,
            columns: [
              ['Check', ({ check }) => words(check)],
              ['Status', ({ status }) => badge(status === 'ok' ? 'OK' : words(status), TONES[status])],
              ['Result', result, 'wrap'],
            ],
          }),
          [html`<small>Checked ${dateTime(data.timeMs)}</small>`, button('Run again', refresh)],
        ),
      ]),
      Verifications(),
    ],
  ];
}
