// The fields of the REST API's responses that this package reads, and of the steps that it sends. contract.ts checks them against openapi.yaml.

export interface Problem {
  status: number;
  name: string;
  detail: string;
  retriable: boolean;
  outcome_unknown: boolean;
}

export interface Bytes {
  encoding: 'utf8' | 'base64';
  data: string;
}

export interface Page<Item> {
  items: Item[];
  next?: string;
  unavailable_partitions?: number[];
}

export interface Enqueued {
  id: string;
  created: boolean;
  known_type?: string;
}

export interface Job {
  id: string;
  key: string;
  type: string;
  state: 'scheduled' | 'pending' | 'in_flight' | 'completed' | 'dead' | 'cancelled' | 'ended';
  priority: number;
  attempts: number;
  worker?: string;
  progress?: string;
  result?: string;
  result_format?: 'text';
  result_dropped?: boolean;
  result_dropped_reason?: string;
  enqueued_ms?: number;
  started_ms?: number;
  ended_ms?: number;
  due_ms?: number;
  retry_at_ms?: number;
  batch?: string;
  after_batch?: string;
  history: { ended_ms: number; worker: string; text: string }[];
  payload?: Bytes;
  payload_format?: 'text' | 'json' | 'bytes';
  steps?: Step[];
  waiting_for?: Step;
  superseded_by?: string;
  debounce_ms?: number;
  debounce_max_ms?: number;
}

export interface BatchResult {
  batch: string;
  completed: number;
  dead: number;
  cancelled: number;
}

export interface Step {
  kind: 'step' | 'checkpoint' | 'sleep' | 'signal' | 'children';
  name: string;
  state: 'starting' | 'waiting' | 'completed' | 'timed_out';
  value?: string;
  value_format?: 'text';
  started_ms: number;
  ended_ms?: number;
  until_ms?: number;
  batch?: string;
  batch_result?: BatchResult;
}

export interface NewStep {
  kind: Step['kind'];
  name: string;
  value?: string;
  duration_ms?: number;
  timeout_ms?: number;
  enqueued?: boolean;
}

export interface SavedStep {
  error?: Problem;
  step?: Step;
  attempt?: number;
}

export interface Batch {
  name: string;
  open: number;
  completed: number;
  dead: number;
  cancelled: number;
  completion?: Job;
}

export interface QueueSettings {
  lease_ms?: number;
  max_attempts?: number;
  retry_first_ms?: number;
  retry_max_ms?: number;
  retry_ms?: number[];
  hold_ms?: number;
  running_max?: number;
  rate?: string;
  key_running_max?: number;
  key_rate?: string;
  paused?: boolean;
}

export interface Queue {
  partitions: number;
  settings: QueueSettings;
  depth: Record<'ready' | 'leased' | 'retrying' | 'delayed' | 'dead' | 'cancelled' | 'acknowledged', number>;
  unavailable_partitions: number[];
}

export interface Schedule {
  name?: string;
  due_ms: number;
  cron?: string;
  zone?: string;
  every_ms?: number;
  job_type?: string;
  paused?: boolean;
  skip_if_open?: boolean;
  last_fired_ms?: number;
  last_skipped_ms?: number;
  last_job_id?: string;
}

export interface Lease {
  lease: string;
  lease_ms: number;
  attempt: number;
  isolation: 'none' | 'suspect' | 'exclusive';
  job_id?: string;
  type?: string;
  timeout_ms?: number;
  batch?: string;
  batch_result?: BatchResult;
  steps?: Step[];
  record: { partition: number; offset: number; key?: Bytes; value?: Bytes; headers: { name: string; value?: Bytes }[] };
}

export interface SettlementOutcome {
  error?: Problem;
}
