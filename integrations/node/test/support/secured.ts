import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { BOOTSTRAP, startBroker, URL } from './broker.js';
import { type Process, run } from './processes.js';

export const urls = URL.replace('http:', 'https:');
export const CA = resolve('keys/ca.crt');

export const admin = (command: string) =>
  run('bin/gq-admin', command.split(' '), {
    ...BOOTSTRAP,
    GQ_TLS_CA: CA,
    GQ_USER: 'admin',
    GQ_PASSWORD_FILE: 'password',
  });

/** Starts an enforced broker with TLS, and leaves the certificates in keys/. */
export async function startSecuredBroker(): Promise<Process> {
  writeFileSync('password', 'correct horse battery staple\n');
  await run('scripts/make-certificates.sh', ['keys', 'broker,127.0.0.1', 'shop']);
  const tls = ['protocol=tls', 'tls.cert_file=keys/broker.crt', 'tls.key_file=keys/broker.key', `tls.ca_file=${CA}`];
  return startBroker([
    ...['grpc', 'raft', 'raft_replicated', 'controller', 'http'].flatMap((name) =>
      tls.map((s) => `listeners.${name}.${s}`),
    ),
    'listeners.grpc.tls.client_auth=optional',
    'listeners.http.tls.client_auth=optional',
    'peer_identities=broker',
    'security.mode=enforced',
    'security.admin_password_file=password',
  ]);
}
