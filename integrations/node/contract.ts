// Compiles only while the responses of openapi.yaml have the fields that src/wire.ts expects. tools/lint-js.sh checks it.

import type { components } from '../../console/target/openapi.js';
import type * as wire from './src/wire.js';

type Schemas = components['schemas'];

/** Requires every key as well, because an optional field that the API lacks would be assignable. */
type Matches<Expected, Actual extends Expected, _Keys extends keyof Actual> = Actual;

export type Contract = [
  Matches<wire.Batch, Schemas['Batch'], keyof wire.Batch>,
  Matches<wire.Enqueued, Schemas['Enqueued'], keyof wire.Enqueued>,
  Matches<wire.Job, Schemas['Job'], keyof wire.Job>,
  Matches<wire.Lease, Schemas['Lease'], keyof wire.Lease>,
  Matches<Partial<Schemas['NewStep']>, wire.NewStep, keyof Omit<Schemas['NewStep'], 'lease'>>,
  Matches<wire.Page<wire.Job>, Schemas['JobPage'], keyof wire.Page<wire.Job>>,
  Matches<wire.Problem, Schemas['Problem'], keyof wire.Problem>,
  Matches<wire.Queue, Schemas['Queue'], keyof wire.Queue>,
  Matches<wire.QueueSettings, Schemas['QueueSettings'], keyof wire.QueueSettings>,
  Matches<wire.SavedStep, Schemas['SavedStep'], keyof wire.SavedStep>,
  Matches<wire.Schedule, Schemas['Schedule'], keyof wire.Schedule>,
  Matches<wire.SettlementOutcome, Schemas['SettlementOutcome'], keyof wire.SettlementOutcome>,
  Matches<wire.Step, Schemas['Step'], keyof wire.Step>,
];
