/** The job types of a queue that declares none. A declaration has the same shape, and may omit either field. */
// biome-ignore lint/suspicious/noExplicitAny: JavaScript users declare no types, and could not use unknown payloads.
export type AnyJobs = Record<string, { payload: any; result: any }>;

export type JobType<Jobs> = keyof Jobs & string;

export type PayloadOf<Jobs, Type extends keyof Jobs> = 'payload' extends keyof Jobs[Type]
  ? Jobs[Type]['payload']
  : undefined;

export type ResultOf<Jobs, Type extends keyof Jobs> = 'result' extends keyof Jobs[Type]
  ? Jobs[Type]['result']
  : // biome-ignore lint/suspicious/noConfusingVoidType: a handler without a result returns Promise<void>.
    void;

/** The last arguments of a call that takes a job, in which the payload is optional only if its type allows that. */
export type JobArguments<Payload, Options> = undefined extends Payload
  ? [payload?: Payload, options?: Options]
  : [payload: Payload, options?: Options];

/** Identifies a step within its job. */
export interface StepId {
  kind: 'step' | 'checkpoint' | 'sleep' | 'signal' | 'children';
  name: string;
}
