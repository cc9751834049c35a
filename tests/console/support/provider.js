import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import Provider from 'oidc-provider';

export const CLIENT_ID = 'gq-console';
/** Has characters that the Basic scheme of OAuth must encode. */
export const CLIENT_SECRET = 'secret: 100% + more';

/** The provider's own pages load a font from the internet. */
const LOGIN_PAGE = `<!doctype html><title>Provider</title><form method="post">
  <label>Account <input name="account"></label><button>Continue</button><button name="cancel">Cancel</button></form>`;

/**
 * Starts a real OpenID Connect provider. Its address is another site than the brokers', so browsers withhold their Strict cookies.
 * @param {number} port @param {string} redirectUrl @param {Record<string, string[]>} groups by account
 */
export async function startProvider(port, redirectUrl, groups) {
  const url = `http://127.0.0.2:${port}`;
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });
  const provider = new Provider(url, {
    clients: [{ client_id: CLIENT_ID, client_secret: CLIENT_SECRET, redirect_uris: [redirectUrl] }],
    jwks: { keys: [{ ...key, kid: 'first' }] },
    cookies: { keys: ['test'] },
    claims: { openid: ['sub'], groups: ['groups'] },
    conformIdTokenClaims: false,
    pkce: { required: () => true },
    features: { devInteractions: { enabled: false } },
    ttl: { AccessToken: 30, IdToken: 30, Grant: 600, Interaction: 600, Session: 600 },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, groups: groups[sub] }) }),
  });
  /** @type {string[]} */
  const idTokens = [];
  provider.use(async (context, next) => {
    await next();
    const { id_token } = /** @type {{ id_token?: string }} */ (context.body ?? {});
    if (id_token) idTokens.push(id_token);
  });

  /** @param {import('node:http').IncomingMessage} request @param {import('node:http').ServerResponse} response */
  async function interact(request, response) {
    if (request.method === 'GET') return void response.writeHead(200, { 'Content-Type': 'text/html' }).end(LOGIN_PAGE);
    const form = new URLSearchParams(await text(request));
    if (form.has('cancel')) return provider.interactionFinished(request, response, { error: 'access_denied' });
    const accountId = form.get('account') ?? '';
    const grant = new provider.Grant({ accountId, clientId: CLIENT_ID });
    grant.addOIDCScope('openid groups');
    const result = { login: { accountId }, consent: { grantId: await grant.save() } };
    return provider.interactionFinished(request, response, result);
  }

  const protocol = provider.callback();
  const server = createServer((request, response) =>
    (request.url?.startsWith('/interaction/') ? interact : protocol)(request, response),
  );
  const start = () => once(server.listen(port, '127.0.0.2'), 'listening');
  const stop = () => server.close().closeAllConnections();
  await start();
  return { url, idTokens, start, stop };
}
