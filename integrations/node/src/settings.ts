import { readFileSync } from 'node:fs';
import { checkInteger, checkOptions, invalid, TIMER_MS_MAX } from './checks.js';
import type { Encoder } from './encoder.js';
import { messageOf } from './errors.js';
import type { Instrumentation } from './instrumentation.js';
import { guarded, type Logger } from './logger.js';
import { READ_INTERVAL_MS, tokenFileSource } from './tokens/file.js';
import { TokenRefresher } from './tokens/refresher.js';
import { cleanToken, type TokenSource } from './tokens/source.js';

export interface QueueOptions {
  /** The brokers' HTTP addresses, tried in order. The default is `GQ_HTTP_URL`, or ports 8081 to 8083 on 127.0.0.1. */
  urls?: string | readonly string[];
  /** A function is called at first use, and then in the background before its token expires. The default is `GQ_TOKEN`. */
  token?: string | TokenSource;
  /** A file with the token, which is read at least every 5 seconds. The default is `GQ_TOKEN_FILE`. */
  tokenFile?: string;
  tls?: TlsOptions;
  /** The time after which a call fails during an outage; with 0, it tries each broker once. The default is 30,000. */
  retryForMs?: number;
  /** Whether to create a missing queue. The default is true. */
  create?: boolean;
  /** The default writes to standard error. */
  logger?: Logger;
  /** Converts payloads and results, other than bytes, to JSON text and back. */
  encoder?: Encoder;
  /** Wraps each enqueue and attempt, such as `tracing()` of `gq-jobs/opentelemetry`. */
  instrumentation?: Instrumentation;
}

/** Each value is the contents of a PEM file. */
export interface TlsOptions {
  /** The default is the file that `GQ_TLS_CA` names, or the authorities that Node.js trusts. */
  ca?: string | Uint8Array;
  cert?: string | Uint8Array;
  key?: string | Uint8Array;
}

/** @internal */
export interface Settings {
  create: boolean;
  logger: Logger;
  encoder: Encoder | undefined;
  instrumentation: Instrumentation;
}

/** @internal */
export interface Connection {
  urls: URL[];
  token: string | TokenRefresher | undefined;
  tls: { ca?: Buffer; cert?: Buffer; key?: Buffer };
  retryForMs: number;
}

const DEFAULT_URLS = 'http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083';
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

/** @internal Applies the defaults. */
export function settingsOf(options: QueueOptions): Settings {
  checkOptions(options, [
    'urls',
    'token',
    'tokenFile',
    'tls',
    'retryForMs',
    'create',
    'logger',
    'encoder',
    'instrumentation',
  ]);
  const { encoder } = options;
  if (encoder !== undefined && (typeof encoder?.stringify !== 'function' || typeof encoder.parse !== 'function')) {
    throw invalid('encoder', encoder, 'an object with the functions stringify and parse');
  }
  return {
    create: options.create ?? true,
    logger: guarded(options.logger),
    encoder,
    instrumentation: options.instrumentation ?? {},
  };
}

/** @internal Applies the environment and the defaults. */
export function connectionOf(options: QueueOptions, logger: Logger): Connection {
  checkInteger('retryForMs', options.retryForMs, 0, TIMER_MS_MAX);
  const urls = parseUrls(options.urls ?? (process.env.GQ_HTTP_URL || DEFAULT_URLS));
  const token = tokenOf(options, logger);
  for (const url of urls.filter(({ protocol }) => protocol === 'http:')) {
    if (options.tls) throw invalid('urls', url.origin, 'https, because the option tls is set');
    if (token && !isConfidential(url)) {
      throw invalid('urls or GQ_HTTP_URL', url.origin, 'https, because a token must not cross a network unencrypted');
    }
  }
  return {
    urls,
    token,
    tls: urls.some(({ protocol }) => protocol === 'https:') ? tlsOf(options.tls ?? {}) : {},
    retryForMs: options.retryForMs ?? 30_000,
  };
}

/** @internal Whether a secret may be sent to the URL. */
export function isConfidential({ protocol, hostname }: URL): boolean {
  return protocol === 'https:' || (protocol === 'http:' && LOOPBACK.test(hostname));
}

function tokenOf({ token, tokenFile }: QueueOptions, logger: Logger): Connection['token'] {
  if (token !== undefined && tokenFile !== undefined) throw new TypeError('Set either the option token or tokenFile.');
  if (token === undefined && tokenFile === undefined) {
    token = process.env.GQ_TOKEN || undefined;
    tokenFile = token ? undefined : process.env.GQ_TOKEN_FILE || undefined;
  }
  if (tokenFile !== undefined) return new TokenRefresher(tokenFileSource(tokenFile), logger, READ_INTERVAL_MS);
  if (typeof token === 'function') return new TokenRefresher(token, logger);
  if (token === undefined) return undefined;
  const clean = cleanToken(token);
  if (!clean) throw new TypeError('The option token or GQ_TOKEN must consist of printable ASCII characters.');
  return clean;
}

function parseUrls(urls: string | readonly string[]): URL[] {
  const texts = typeof urls === 'string' ? urls.split(',') : urls;
  if (texts.length === 0) throw invalid('urls', urls, 'at least one address');
  return texts.map((text) => {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    if (!url || !/^https?:$/.test(url.protocol) || url.href !== url.origin + url.pathname) {
      const shown = text.replace(/\/\/.*@/, '//...@');
      throw invalid('urls or GQ_HTTP_URL', shown, 'an HTTP address without a login, such as http://127.0.0.1:8081');
    }
    return url;
  });
}

function tlsOf(tls: TlsOptions): Connection['tls'] {
  checkOptions(tls, ['ca', 'cert', 'key']);
  if (!tls.cert !== !tls.key) throw new TypeError('The options tls.cert and tls.key must be set together.');
  return {
    ca: pem('tls.ca', tls.ca) ?? caOfEnvironment(),
    cert: pem('tls.cert', tls.cert),
    key: pem('tls.key', tls.key),
  };
}

function caOfEnvironment(): Buffer | undefined {
  const file = process.env.GQ_TLS_CA;
  if (!file || file === 'system') return undefined;
  try {
    return readFileSync(file);
  } catch (error) {
    throw new TypeError(`The file in GQ_TLS_CA cannot be read: ${messageOf(error)}`);
  }
}

/** @internal */
export function pem(name: string, value: string | Uint8Array | undefined): Buffer | undefined {
  if (value === undefined) return undefined;
  const bytes = Buffer.from(value);
  if (!bytes.includes('-----BEGIN')) throw new TypeError(`The option ${name} must be the contents of a PEM file.`);
  return bytes;
}
