// Runs oidc-provider on loopback for tests/oidc/check.sh, and prints "issued CLIENT KEY-ID" for each token.
// usage: provider.js PORT LIFETIME-SECONDS CLIENT...    SIGHUP rotates the signing key.
import { generateKeyPairSync } from 'node:crypto';
import { createServer } from 'node:http';
import Provider from 'oidc-provider';

const [port, lifetime, ...clients] = process.argv.slice(2);
/** Its token has to outlast a restart of the cluster. */
const LONG_LIVED_CLIENT = 'survivor';

/** @type {import('oidc-provider').JWK[]} */
const keys = [];

/** The library signs with its first key, and takes keys only in its constructor. */
function withNewKey() {
  const kid = `key-${keys.length + 1}`;
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  keys.unshift({ ...privateKey.export({ format: 'jwk' }), kid });
  const provider = new Provider(`http://127.0.0.1:${port}`, {
    jwks: { keys },
    clients: [...clients, LONG_LIVED_CLIENT].map((id) => ({
      client_id: id,
      client_secret: process.env.CLIENT_SECRET,
      grant_types: ['client_credentials'],
      response_types: [],
    })),
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        defaultResource: () => 'urn:gq',
        getResourceServerInfo: () => ({ audience: 'gq', scope: 'gq', accessTokenFormat: 'jwt' }),
      },
    },
    ttl: {
      ClientCredentials: (_context, _token, { clientId }) => (clientId === LONG_LIVED_CLIENT ? 3600 : Number(lifetime)),
    },
    // The role depends on the scope, so that a client which fails to send it has no permissions.
    extraTokenClaims: (_context, token) => ({ groups: token.scope === 'gq' ? ['apps'] : [] }),
  });
  provider.on('grant.success', ({ oidc }) => console.log(`issued ${oidc.client?.clientId} ${kid}`));
  provider.on('grant.error', (_context, error) => console.log(`rejected ${error.error} ${error.error_description}`));
  provider.on('server_error', (_context, error) => console.error(error));
  return provider.callback();
}

let handle = withNewKey();
process.on('SIGHUP', () => {
  handle = withNewKey();
});
createServer((request, response) => handle(request, response)).listen(Number(port), '127.0.0.1', () =>
  console.log('listening'),
);
