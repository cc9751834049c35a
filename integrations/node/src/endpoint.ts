import { segment } from './checks.js';
import type { Encoder } from './encoder.js';
import { GqError, hasCode } from './errors.js';
import type { Instrumentation } from './instrumentation.js';
import { Keeper } from './keeper/keeper.js';
import { Limiter } from './limiter.js';
import type { Logger } from './logger.js';
import type { Settings } from './settings.js';
import { awaitUntil, type Request, type Sender } from './transport.js';
import type * as wire from './wire.js';

const PARTITIONS = 6;
/** Another broker can take a moment to learn of a new queue. */
const CREATIONS_MAX = 3;

/** One queue's part of the REST API. */
export class Endpoint {
  readonly name: string;
  readonly path: string;
  readonly logger: Logger;
  readonly encoder: Encoder | undefined;
  readonly instrumentation: Instrumentation;
  readonly jobCalls = new Limiter();
  /** Separate, so that long polls delay no other call. */
  readonly jobWaits = new Limiter();
  /** The workers that lease from the queue, until they have stopped. */
  readonly workers = new Set<{ readonly name: string; stop(): Promise<void> }>();
  readonly #transport: Sender;
  readonly #creates: boolean;
  #creation: Promise<void> | undefined;

  constructor(name: string, settings: Settings, transport: Sender) {
    this.name = name;
    this.path = `/queues/${segment('name', name)}`;
    this.logger = settings.logger;
    this.encoder = settings.encoder;
    this.instrumentation = settings.instrumentation;
    this.#transport = transport;
    this.#creates = settings.create;
  }

  send<Response>(request: Request): Promise<Response> {
    return this.#transport.send(request);
  }

  deadline(since = performance.now()): number {
    return this.#transport.deadline(since);
  }

  /** Creates the queue only after a request has missed it, so that using one needs no permission to create it. */
  async sendOrCreate<Response>(request: Request): Promise<Response> {
    const { deadline = this.deadline(), signal } = request;
    for (let creations = 0; ; creations++) {
      try {
        return await this.send({ ...request, deadline });
      } catch (error) {
        if (!this.#creates || creations === CREATIONS_MAX || !hasCode(error, 'UNKNOWN_QUEUE', 'UNKNOWN_TOPIC')) {
          throw error;
        }
      }
      if (this.#creation) {
        await awaitUntil(this.#creation, deadline, signal); // it has the limits of another call
        continue;
      }
      this.#creation = this.#create({ deadline, signal }, PARTITIONS).finally(() => {
        this.#creation = undefined;
      });
      await this.#creation;
    }
  }

  async *items<Item>(path: string, query: Request['query'] = {}): AsyncGenerator<Item> {
    let after: string | undefined;
    do {
      const page: wire.Page<Item> = await this.send({ method: 'GET', path, query: { ...query, limit: 500, after } });
      checkComplete(page.unavailable_partitions);
      yield* page.items;
      after = page.next;
    } while (after !== undefined);
  }

  /** Returns undefined if the queue's leases cannot expire. */
  newKeeper(): Keeper | undefined {
    const route = this.#transport.route?.bind(this.#transport);
    return route && new Keeper(this.path, route, this.logger);
  }

  close(): Promise<void> {
    return this.#transport.close();
  }

  async #create(limits: Pick<Request, 'deadline' | 'signal'>, partitions?: number): Promise<void> {
    try {
      const body = JSON.stringify({ jobs: true, partitions });
      const queue: wire.Queue = await this.send({ method: 'PUT', path: this.path, body, timeoutMs: 20_000, ...limits });
      this.logger.info(`Created the job queue ${this.name} with ${queue.partitions} partitions.`);
    } catch (error) {
      // The topic of a deleted queue keeps its own number of partitions.
      if (partitions !== undefined && hasCode(error, 'TOPIC_EXISTS')) return this.#create(limits);
      if (hasCode(error, 'UNAUTHORIZED')) {
        const advice = `Create it with: gq-admin create-queue ${this.name} --jobs --partitions ${PARTITIONS}`;
        throw new GqError(error.code, `The queue does not exist. ${error.message} ${advice}`, error);
      }
      if (!hasCode(error, 'QUEUE_EXISTS')) throw error;
    }
  }
}

/** A list or count that lacks some partitions would be taken for the whole. */
export function checkComplete(unavailablePartitions: number[] = []): void {
  if (unavailablePartitions.length > 0) {
    const message = `The partitions ${unavailablePartitions.join(', ')} are unavailable; try again later.`;
    throw new GqError('LEADER_NOT_AVAILABLE', message, { retriable: true });
  }
}
