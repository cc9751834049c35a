// Runs the microservice and a client across the kill of a broker. The arguments are the brokers' URLs. See ../check.sh.
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { NestFactory } from '@nestjs/core';
import { ClientProxyFactory, type MicroserviceOptions, Transport } from '@nestjs/microservices';
import { lastValueFrom, type Observable, timeout } from 'rxjs';
import { ShopController, ShopModule } from './shop.js';

const TIMEOUT_MS = 90_000;

const options = { urls: process.argv.slice(2), queue: 'nest' };
// By default, NestJS consumes without acknowledgements, and any broker may then lose the messages in flight.
const service = await NestFactory.createMicroservice<MicroserviceOptions>(ShopModule, {
  transport: Transport.RMQ,
  options: { ...options, noAck: false },
});
await service.listen();
const shop = service.get(ShopController);
const client = ClientProxyFactory.create({ transport: Transport.RMQ, options: { ...options, persistent: true } });

function resultOf<T>(call: Observable<T>, timeoutMs = TIMEOUT_MS): Promise<T | undefined> {
  return lastValueFrom(call.pipe(timeout(timeoutMs)), { defaultValue: undefined });
}

async function waitUntil(what: () => string, condition: () => boolean, timeoutMs = TIMEOUT_MS): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!condition()) {
    assert.ok(performance.now() < deadline, `Waited ${timeoutMs} ms for ${what()}.`);
    await sleep(50);
  }
}

function awaitShipped(orders: string[]): Promise<void> {
  const missing = () => orders.filter((order) => !shop.shipped.has(order));
  return waitUntil(
    () => `the confirmed events ${missing()}`,
    () => missing().length === 0,
  );
}

function awaitHeld(deliveries: number): Promise<void> {
  return waitUntil(
    () => `delivery ${deliveries} of the held event`,
    () => shop.heldDeliveries.length >= deliveries,
  );
}

/** Tolerates no error, and retries nothing. */
async function testFeatures(phase: string): Promise<void> {
  const numbers = Array.from({ length: 20 }, (_, number) => number);
  assert.deepEqual(
    await Promise.all(numbers.map((number) => resultOf(client.send<number>('square', number)))),
    numbers.map((number) => number * number),
  );
  await assert.rejects(resultOf(client.send('decline', phase)), { status: 'error', message: phase });

  const orders = numbers.map((number) => `${phase}-${number}`);
  await Promise.all(orders.map((order) => resultOf(client.emit('ship', order))));
  await awaitShipped(orders);
  console.log(`passed ${phase} the kill: replies, errors and events`);
}

/** Repeats a call until it has succeeded 50 times after the kill, and collects its results by the call's number. */
class Load<T> {
  readonly results = new Map<number, T | undefined>();
  errors = 0;

  async run(call: (number: number) => Observable<T>): Promise<void> {
    const deadline = performance.now() + 180_000 + TIMEOUT_MS;
    for (let number = 0, sinceKill = 0; sinceKill < 50; number++) {
      assert.ok(performance.now() < deadline, `Only ${sinceKill} calls succeeded after the kill.`);
      const killed = existsSync('killed');
      try {
        // A reply is lost with its connection, and only a timeout reveals that.
        this.results.set(number, await resultOf(call(number), existsSync('loaded') ? 10_000 : TIMEOUT_MS));
        if (killed) sinceKill++;
      } catch (error) {
        if (!existsSync('loaded')) throw error;
        console.log(`Call ${number} failed: ${error}`);
        this.errors++;
      }
      await sleep(50); // limits the rate
    }
  }
}

async function testFailover(): Promise<void> {
  await resultOf(client.emit('hold', 'held'));
  await awaitHeld(1);

  const events = new Load<void>();
  const requests = new Load<number>();
  await Promise.all([
    events.run((number) => client.emit('ship', `during-${number}`)),
    requests.run((number) => client.send('square', number)),
    waitUntil(
      () => 'the load to start',
      () => events.results.size >= 10 && requests.results.size >= 10,
    ).then(() => {
      assert.deepEqual(shop.heldDeliveries, [false]);
      writeFileSync('loaded', '');
    }),
  ]);

  for (const [number, reply] of requests.results) assert.equal(reply, number * number);
  await awaitShipped([...events.results.keys()].map((number) => `during-${number}`));
  await awaitHeld(2);
  assert.deepEqual(shop.heldDeliveries.slice(0, 2), [false, true]);
  console.log(
    `passed during the kill: all ${events.results.size} confirmed events arrived, ` +
      `all ${requests.results.size} replies matched, and ${events.errors + requests.errors} calls failed`,
  );
}

await testFeatures('before');
await testFailover();
await testFeatures('after');
await client.close();
await service.close();
