import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { startBroker, URL } from './broker.js';
import { type Process, run } from './processes.js';

export const urls = URL.replace('http:', 'https:');
export const CA = resolve('keys/ca.crt');

/** Calls the REST API with the broker's certificate, which has a superuser's rights. */
export async function admin(method: string, path: string, body: object): Promise<Record<string, string>> {
  const tls = { ca: readFileSync(CA), cert: readFileSync('keys/broker.crt'), key: readFileSync('keys/broker.key') };
  const headers = { 'content-type': 'application/json' };
  const sent = request(`${urls}/api/v1${path}`, { method, headers, ...tls }).end(JSON.stringify(body));
  const [response] = await once(sent, 'response');
  const reply = await text(response);
  assert.ok(response.statusCode < 300, reply);
  return JSON.parse(reply || '{}');
}

/** Lets a principal enqueue and run the jobs of a queue. */
export function allowJobs(principal: string, name: string) {
  const items = ['read', 'write'].flatMap((operation) =>
    ['topic', 'group'].map((resource_type) => ({ principal, operation, resource_type, name })),
  );
  return admin('POST', '/acls', { items });
}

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
