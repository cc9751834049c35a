// The HTTP client for the keeper's polls. The first job waits for it, and undici takes several times as long to load.

import type { Agent } from 'node:http';
import type { HttpRequest, HttpResponse, Route } from '../transport.js';

/** Short, because the worker repeats a failed request with its own limit. */
const CONNECT_MS = 1_000;
const IDLE_MS = 30_000;

const agents: Record<string, Agent> = {};

export function exchange(request: HttpRequest, tls: Route['tls'], signal: AbortSignal): Promise<HttpResponse> {
  const { origin, body, ...options } = request;
  const module = origin.startsWith('https:') ? 'node:https' : 'node:http';
  const http: typeof import('node:https') = require(module);
  agents[module] ??= new http.Agent({ keepAlive: true, timeout: IDLE_MS });
  return new Promise((resolve, reject) => {
    const sent = http.request(origin, { ...options, ...tls, agent: agents[module], signal }, (response) => {
      const chunks: Buffer[] = [];
      const { statusCode = 0, headers } = response;
      response.on('data', (chunk) => chunks.push(chunk));
      response
        .on('error', reject)
        .on('end', () => resolve({ statusCode, headers, text: String(Buffer.concat(chunks)) }));
    });
    sent.on('error', reject).on('socket', (socket) => {
      if (socket.connecting) setTimeout(() => socket.connecting && sent.destroy(), CONNECT_MS);
    });
    sent.end(body);
  });
}
