import { existsSync, writeFileSync } from 'node:fs';
import { cli } from '#console/lib/cli.js';
import { background, DIR, eventually, HOME, origin, PORT_OFFSET, shell, stopAll } from './cluster.js';

/** The password of the superuser `admin`. */
export const PASSWORD = 'correct horse <battery>';

/** Replaces the cluster with a broker with TLS in enforced mode. @param {number} offset @param {string[]} settings */
export async function startEnforcedBroker(offset, settings = []) {
  await stopAll();
  writeFileSync(`${DIR}/password`, `${PASSWORD}\n`);
  if (!existsSync(`${DIR}/keys`)) await shell(`"${HOME}/scripts/make-certificates.sh" keys broker,127.0.0.1`);
  const tls = [
    'protocol=tls',
    'tls.cert_file=keys/broker.crt',
    'tls.key_file=keys/broker.key',
    'tls.ca_file=keys/ca.crt',
  ];
  const set = [
    ...['grpc', 'raft', 'raft_replicated', 'controller', 'http'].flatMap((name) =>
      tls.map((s) => `listeners.${name}.${s}`),
    ),
    'listeners.grpc.tls.client_auth=optional',
    'listeners.http.tls.client_auth=none',
    'peer_identities=broker',
    'security.mode=enforced',
    'security.admin_password_file=password',
    ...settings,
  ];
  const base = origin(1 + offset).replace('http:', 'https:');
  const kill = background(cli('gq dev', [], { dir: `dev-${offset}`, 'port-offset': PORT_OFFSET + offset, set }));
  await eventually(() => shell(`curl -sf --noproxy '*' --cacert keys/ca.crt ${base}/health/ready`));
  const login = `GQ_BOOTSTRAP=127.0.0.1:${9092 + PORT_OFFSET + offset} GQ_TLS_CA=keys/ca.crt GQ_USER=admin GQ_PASSWORD_FILE=password`;
  /** Runs a command line as the superuser. @param {string} line */
  const asAdmin = (line) => shell(`export ${login}; ${line}`);
  return { base, kill, asAdmin };
}
