// The entry point gq-jobs/opentelemetry. No other file imports the OpenTelemetry API, so that it stays optional.

import {
  type Attributes,
  context,
  createTraceState,
  isSpanContextValid,
  type Span,
  type SpanContext,
  SpanKind,
  SpanStatusCode,
  type TracerProvider,
  trace,
} from '@opentelemetry/api';
import { checkOptions } from './checks.js';
import { GqError, messageOf, snoozeOf } from './errors.js';
import type { Instrumentation } from './instrumentation.js';
import { VERSION } from './version.js';

export interface TracingOptions {
  /** The default is the global one. */
  tracerProvider?: TracerProvider;
  /** Starts a new trace for each attempt, with a link to the send span. This suits long delays. */
  linksOnly?: boolean;
}

const TRACEPARENT = /^(?!ff)[\da-f]{2}-([\da-f]{32})-([\da-f]{16})-([\da-f]{2})(?:-|$)/;

/** Creates a span for each enqueue and each attempt, and connects them through the job's W3C headers. */
export function tracing(options: TracingOptions = {}): Instrumentation {
  checkOptions(options, ['tracerProvider', 'linksOnly']);
  const tracer = (options.tracerProvider ?? trace).getTracer('gq-jobs', VERSION);
  return {
    async enqueue(job, send) {
      const current = trace.getSpanContext(context.active());
      const span = tracer.startSpan(
        `send ${job.queue}`,
        { kind: SpanKind.PRODUCER, attributes: attributesOf('send', job) },
        childOf(current && isSpanContextValid(current) ? current : extract(job.headers)),
      );
      inject(span.spanContext(), job.headers);
      try {
        return await send();
      } catch (error) {
        fail(span, error, error instanceof GqError ? error.code : error instanceof Error ? error.name : '_OTHER');
        throw error;
      } finally {
        span.end();
      }
    },

    async attempt(job, next) {
      const producer = extract(job.headers);
      const attributes = {
        ...attributesOf('process', job),
        'messaging.destination.subscription.name': job.queue,
        'messaging.gq.attempt': job.attempt,
      };
      const span = tracer.startSpan(
        `process ${job.queue}`,
        { kind: SpanKind.CONSUMER, attributes, links: producer ? [{ context: producer }] : [] },
        childOf(options.linksOnly ? undefined : producer),
      );
      // A handler that ignores its signal may never end, but its attempt has.
      job.signal.addEventListener('abort', () => {
        fail(span, job.signal.reason, '_OTHER');
        span.end();
      });
      try {
        return await context.with(trace.setSpan(context.active(), span), next);
      } catch (error) {
        if (!job.signal.aborted && snoozeOf(error) === undefined) fail(span, error, '_OTHER');
        throw error;
      } finally {
        if (span.isRecording()) span.end();
      }
    },
  };
}

function attributesOf(operation: string, job: { queue?: string; id?: string; type: string }): Attributes {
  return {
    'messaging.system': 'gq',
    'messaging.operation.name': operation,
    'messaging.operation.type': operation,
    'messaging.destination.name': job.queue,
    'messaging.message.id': job.id,
    'messaging.gq.job.type': job.type || undefined,
  };
}

function childOf(parent: SpanContext | undefined) {
  return parent ? trace.setSpanContext(context.active(), parent) : trace.deleteSpan(context.active());
}

function fail(span: Span, error: unknown, type: string): void {
  span.setStatus({ code: SpanStatusCode.ERROR, message: messageOf(error) }).setAttribute('error.type', type);
}

/** The application's propagators are not used, because a worker in another language may have different ones. */
function inject(span: SpanContext, headers: Record<string, string>): void {
  if (!isSpanContextValid(span)) return;
  headers.traceparent = `00-${span.traceId}-${span.spanId}-${span.traceFlags.toString(16).padStart(2, '0')}`;
  const state = span.traceState?.serialize();
  if (state) headers.tracestate = state;
  else delete headers.tracestate;
}

function extract({ traceparent = '', tracestate }: Readonly<Record<string, string>>): SpanContext | undefined {
  const [, traceId = '', spanId = '', flags = ''] = TRACEPARENT.exec(traceparent) ?? [];
  const traceState = tracestate ? createTraceState(tracestate) : undefined;
  const span = { traceId, spanId, traceFlags: Number.parseInt(flags, 16), traceState, isRemote: true };
  return isSpanContextValid(span) ? span : undefined;
}
