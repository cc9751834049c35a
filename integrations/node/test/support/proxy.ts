import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { URL } from './broker.js';

export interface Exchange {
  path: string;
  body: string;
  response: ServerResponse;
  /** Sends the request, with the current `path` and `body`, to the broker, and returns a function that passes the response on. */
  forward(edit?: (response: string) => string): Promise<() => void>;
}

/** Puts a proxy before the real broker, to count, delay or lose its traffic. Returns the proxy's URL. */
export async function startProxy(t: TestContext, handle: (exchange: Exchange) => unknown): Promise<string> {
  const server = createServer(async (request, response) => {
    const path = String(request.url);
    const exchange = { path, body: await text(request), response };
    const forward = async (edit = (replied: string) => replied) => {
      const headers = { 'content-type': 'application/json', 'gq-job-format': String(request.headers['gq-job-format']) };
      const reply = await fetch(URL + exchange.path, {
        method: request.method,
        headers,
        body: exchange.body || undefined,
      });
      const replied = edit(await reply.text());
      return () =>
        response.writeHead(reply.status, { 'content-type': `${reply.headers.get('content-type')}` }).end(replied);
    };
    await handle(Object.assign(exchange, { forward }));
  });
  server.keepAliveTimeout = 0;
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  server.on('connection', (socket) => socket.unref());
  // Later than the hooks that close the test's queues, which still need the proxy.
  t.signal.addEventListener('abort', () => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export async function pass(exchange: Exchange): Promise<void> {
  (await exchange.forward())();
}
