import { decode, failWhenRead, rawBytes } from '../codec.js';
import type { Encoder } from '../encoder.js';
import type * as wire from '../wire.js';
import type { Workflow } from '../workflow/workflow.js';
import type { WorkflowJob } from './job.js';

const PROGRESS_LENGTH_MAX = 500;

/** What connects a handler to the worker that runs it. */
export interface JobControl {
  readonly signal: AbortSignal;
  readonly workflow: Workflow;
  report(progress: string): void;
}

export function jobIdOf(item: wire.Lease): string {
  return item.job_id ?? `${item.record.partition}-${item.record.offset}`;
}

/** The handler's side of a running job. */
export class RunningJob implements WorkflowJob {
  readonly id: string;
  readonly type: string;
  readonly queue: string;
  attempt: number;
  readonly payload: unknown;
  readonly batch: WorkflowJob['batch'];
  readonly batchResult: WorkflowJob['batchResult'];
  readonly #record: wire.Lease['record'];
  readonly #control: JobControl;

  constructor(queue: { name: string; encoder: Encoder | undefined }, item: wire.Lease, control: JobControl) {
    this.#record = item.record;
    this.#control = control;
    this.id = jobIdOf(item);
    this.type = item.type ?? '';
    this.queue = queue.name;
    this.attempt = item.attempt;
    this.batch = item.batch;
    this.batchResult = item.batch_result;
    try {
      const format = item.record.headers.findLast(({ name }) => name === 'gq-job-format');
      this.payload = decode(item.record.value, format?.value?.data, queue.encoder);
    } catch (error) {
      failWhenRead(this, 'payload', error);
    }
  }

  get key(): string {
    return rawBytes(this.#record.key).toString();
  }

  get bytes(): Uint8Array {
    return rawBytes(this.#record.value);
  }

  get headers(): Record<string, string> {
    const own = this.#record.headers.filter(({ name }) => !name.startsWith('gq-'));
    return Object.fromEntries(own.map(({ name, value }) => [name, rawBytes(value).toString()]));
  }

  get signal(): AbortSignal {
    return this.#control.signal;
  }

  get progress(): WorkflowJob['progress'] {
    return (value) => {
      const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
      this.#control.report(text.slice(0, PROGRESS_LENGTH_MAX).toWellFormed());
    };
  }

  get step(): WorkflowJob['step'] {
    return this.#bound('step');
  }

  get sleep(): WorkflowJob['sleep'] {
    return this.#bound('sleep');
  }

  get waitFor(): WorkflowJob['waitFor'] {
    return this.#bound('waitFor');
  }

  get children(): WorkflowJob['children'] {
    return this.#bound('children');
  }

  get checkpoint(): WorkflowJob['checkpoint'] {
    return this.#bound('checkpoint');
  }

  get setCheckpoint(): WorkflowJob['setCheckpoint'] {
    return this.#bound('setCheckpoint');
  }

  /** The types of values are declared by the caller, and a workflow does not know them. */
  #bound<Name extends keyof WorkflowJob & keyof Workflow>(name: Name): WorkflowJob[Name] {
    const { workflow } = this.#control;
    return workflow[name].bind(workflow) as WorkflowJob[Name];
  }
}
