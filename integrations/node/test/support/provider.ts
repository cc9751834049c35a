// An identity provider that a test can stop, stall and count. tests/oidc/check.sh uses a real one.
import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { clientCredentialsGrant } from 'gq-jobs';

export const ISSUER = 'https://provider.invalid';
export const SECRET = 's3cret: +ü&';

const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
export const PUBLIC_KEYS = JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'one' }] });

const encode = (fields: object) => Buffer.from(JSON.stringify(fields)).toString('base64url');

export function jwt(lifetimeS = 600, claims: object = {}): string {
  const iat = Math.floor(Date.now() / 1_000);
  const payload = { iss: ISSUER, aud: 'gq', sub: 'shop', iat, exp: iat + lifetimeS, jti: randomUUID(), ...claims };
  const signed = `${encode({ alg: 'RS256', kid: 'one' })}.${encode(payload)}`;
  return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
}

/** Serves the client-credentials grant over TLS, with the certificate in keys/. */
export async function startProvider(t: TestContext, lifetimeS = 600) {
  const provider = {
    tokenUrl: '',
    /** Replaces the normal response. */
    response: undefined as [status: number, body: string] | undefined,
    requests: [] as object[],
    issued: [] as string[],
    grant: (clientSecret = SECRET): (() => Promise<string>) =>
      clientCredentialsGrant({
        tokenUrl: provider.tokenUrl,
        clientId: 'shop',
        clientSecret,
        parameters: { scope: 'gq jobs' },
        ca: readFileSync('keys/ca.crt'),
      }),
  };

  function decide(login: string): [number, string] {
    const secret = new URLSearchParams(`secret=${atob(login.replace('Basic ', '')).split(':')[1]}`).get('secret');
    if (secret !== SECRET) {
      return [401, JSON.stringify({ error: 'invalid_client', error_description: `${secret} in\n${login} is wrong` })];
    }
    provider.issued.push(jwt(lifetimeS));
    return [200, JSON.stringify({ access_token: provider.issued.at(-1) })];
  }

  const tls = { cert: readFileSync('keys/broker.crt'), key: readFileSync('keys/broker.key') };
  const server = createServer(tls, async (request, response) => {
    provider.requests.push(Object.fromEntries(new URLSearchParams(await text(request))));
    const [status, body] = provider.response ?? decide(String(request.headers.authorization));
    response.writeHead(status, { location: provider.tokenUrl }).end(body);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  // Later than the hooks that close the test's queues, which still need tokens.
  t.signal.addEventListener('abort', () => server.close().closeAllConnections());
  provider.tokenUrl = `https://127.0.0.1:${(server.address() as AddressInfo).port}/token`;
  return provider;
}
