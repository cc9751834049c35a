import { Agent } from 'undici';
import { checkOptions } from '../checks.js';
import { GqError } from '../errors.js';
import { isConfidential, pem } from '../settings.js';
import { noToken } from './source.js';

export interface ClientCredentialsOptions {
  /** The provider's token endpoint. It needs `https` or loopback. */
  tokenUrl: string;
  clientId: string;
  clientSecret: string;
  /** Further fields of the request, such as `scope`, `audience` or `resource`. */
  parameters?: Readonly<Record<string, string>>;
  /** The contents of a PEM file that verifies the provider. The default is the authorities that Node.js trusts. */
  ca?: string | Uint8Array;
}

const TIMEOUT_MS = 10_000;
const RESPONSE_BYTES_MAX = 1 << 20;
/** Any other status may be an outage of the provider or of a proxy. */
const REJECTIONS = [400, 401, 403];

/** Returns a function for the option `token` that uses OAuth's client-credentials grant, with HTTP Basic. */
export function clientCredentialsGrant(options: ClientCredentialsOptions): () => Promise<string> {
  checkOptions(options, ['tokenUrl', 'clientId', 'clientSecret', 'parameters', 'ca']);
  const url = checkedUrl(options.tokenUrl);
  const secret = checkedText('clientSecret', options.clientSecret);
  const login = btoa(`${formEncode(checkedText('clientId', options.clientId))}:${formEncode(secret)}`);
  const parameters = Object.entries(options.parameters ?? {});
  const form = new URLSearchParams({ grant_type: 'client_credentials' });
  for (const [name, value] of parameters) form.append(name, checkedText(`parameters.${name}`, value));
  const agent = new Agent({ connect: { ca: pem('ca', options.ca) }, maxResponseSize: RESPONSE_BYTES_MAX });

  return async () => {
    const { status, fields } = await post(agent, url, login, form);
    if (status === 200) {
      if (typeof fields.access_token === 'string') return fields.access_token;
      throw noToken(`${shown(url)} returned no access_token`);
    }
    if (!REJECTIONS.includes(status) || typeof fields.error !== 'string') {
      throw noToken(`${shown(url)} responded with HTTP status ${status}`);
    }
    const reason = fields.error_description ? `${fields.error} (${fields.error_description})` : fields.error;
    const message = sanitized(reason, [login, formEncode(secret), secret]);
    throw new GqError('TOKEN_FAILED', `The identity provider rejected the token request: ${message}`);
  };
}

async function post(agent: Agent, url: URL, login: string, form: URLSearchParams) {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const { statusCode, body } = await agent.request({
      origin: url.origin,
      path: url.pathname + url.search,
      method: 'POST',
      headers: {
        accept: 'application/json',
        authorization: `Basic ${login}`,
        'content-type': 'application/x-www-form-urlencoded',
      },
      body: String(form),
      reset: true, // the next request is minutes away
      signal,
    });
    return { status: statusCode, fields: fieldsOf(await body.text()) };
  } catch (error) {
    if (signal.aborted) throw noToken(`${shown(url)} has not responded within ${TIMEOUT_MS} ms`);
    // The error itself is dropped, because that of a parser holds the response, which may contain a token.
    const { code, name } = error as NodeJS.ErrnoException;
    throw noToken(`the request to ${shown(url)} failed with ${code ?? name}`);
  }
}

function fieldsOf(text: string): Record<string, unknown> {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/** Some providers quote the request in their errors. */
function sanitized(text: string, secrets: string[]): string {
  return secrets
    .reduce((rest, secret) => rest.replaceAll(secret, '...'), text)
    .slice(0, 500)
    .replace(/\p{Cc}/gu, ' ');
}

function shown(url: URL): string {
  return url.origin + url.pathname;
}

function formEncode(text: string): string {
  return String(new URLSearchParams({ '': text })).slice(1);
}

function checkedText(name: string, value: string): string {
  if (typeof value === 'string' && value !== '') return value;
  throw new TypeError(`The option ${name} must be a string that is not empty.`);
}

function checkedUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url && isConfidential(url) && !url.username && !url.password) return url;
  throw new TypeError('The option tokenUrl must use https, or http on loopback, and cannot contain a login.');
}
