// Creates a span for each sampled call and exports it over OTLP. W3C trace context in the metadata
// sets the parent span. etcd: server/embed/config_tracing.go, and otelgrpc for the attributes.

import { ROOT_CONTEXT, SpanKind, SpanStatusCode, type TextMapGetter } from '@opentelemetry/api';
import {
  getNumberFromEnv,
  setGlobalErrorHandler,
  W3CTraceContextPropagator,
} from '@opentelemetry/core';
import { OTLPTraceExporter as GrpcExporter } from '@opentelemetry/exporter-trace-otlp-grpc';
import { OTLPTraceExporter as HttpExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import { resourceFromAttributes } from '@opentelemetry/resources';
import {
  AlwaysOffSampler,
  BatchSpanProcessor,
  ParentBasedSampler,
  type SpanExporter,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import type { Clock } from '../../lib/base/clock.ts';
import { GrpcStatus, type GrpcStatusCode } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { within } from '../../lib/process/scheduler.ts';
import { systemContext } from '../../lib/process/system-cas.ts';
import type { TracingConfig } from '../config/config.ts';
import type { AnyCall, FinishObserver } from '../rpc/grpc/types.ts';

/**
 * Timeout for flushing traces at shutdown. An unresponsive collector must not delay a rolling
 * update, and a healthy one takes milliseconds.
 */
const FLUSH_MS_MAX = 2_000;

export interface Tracing {
  /** Must be called for every finished call. */
  readonly onFinished: FinishObserver;
  /** Flushes the remaining spans. */
  stop(): Promise<void>;
}

const MILLION = 1_000_000;

/** Codes for which the server is to blame, not its caller. etcd: otelgrpc's serverStatus. */
const SERVER_FAILURES: ReadonlySet<GrpcStatusCode> = new Set([
  GrpcStatus.unknown,
  GrpcStatus.deadlineExceeded,
  GrpcStatus.unimplemented,
  GrpcStatus.internal,
  GrpcStatus.unavailable,
  GrpcStatus.dataLoss,
]);

/** OpenTelemetry's standard variables, which its SDK for Go reads and that for Node.js does not. */
const BATCH_VARIABLES = {
  maxQueueSize: 'OTEL_BSP_MAX_QUEUE_SIZE',
  maxExportBatchSize: 'OTEL_BSP_MAX_EXPORT_BATCH_SIZE',
  scheduledDelayMillis: 'OTEL_BSP_SCHEDULE_DELAY',
  exportTimeoutMillis: 'OTEL_BSP_EXPORT_TIMEOUT',
};

const METADATA: TextMapGetter<AnyCall> = {
  get: (call, name) => call.metadata(name),
  keys: () => [],
};

export function startTracing(config: TracingConfig, clock: Clock, logger: Logger): Tracing {
  const { serviceName, instanceId, samplesPerMillion } = config;
  setGlobalErrorHandler((error) => logger.warn('failed to send traces', { error }));
  const provider = new TracerProvider({
    resource: resourceFromAttributes({
      'service.name': serviceName,
      ...(instanceId === '' ? {} : { 'service.instance.id': instanceId }),
    }),
    sampler: new ParentBasedSampler({
      root:
        samplesPerMillion === 0
          ? new AlwaysOffSampler()
          : new TraceIdRatioBasedSampler(samplesPerMillion / MILLION),
    }),
    spanLimits: {
      attributeCountLimit: attributeLimit('COUNT'),
      attributeValueLengthLimit: attributeLimit('VALUE_LENGTH'),
    },
    spanProcessors: [
      new BatchSpanProcessor({ exporter: createExporter(config.address), ...batchSettings() }),
    ],
  });
  const tracer = provider.getTracer('etcd');
  const propagator = new W3CTraceContextPropagator();
  const onFinished = (call: AnyCall, status: GrpcStatusCode): void => {
    const endMs = clock.wallMs();
    const startTime = endMs - (clock.monotonicMs() - call.startedMs);
    const [, service = '', method = ''] = call.path.split('/');
    const attributes = {
      'rpc.system': 'grpc',
      'rpc.service': service,
      'rpc.method': method,
      'rpc.grpc.status_code': status,
      'network.peer.address': call.peer.remoteAddress,
    };
    const parent = propagator.extract(ROOT_CONTEXT, call, METADATA);
    const options = { kind: SpanKind.SERVER, startTime, attributes };
    const span = tracer.startSpan(call.path.slice(1), options, parent);
    if (SERVER_FAILURES.has(status)) span.setStatus({ code: SpanStatusCode.ERROR });
    span.end(endMs);
  };
  return { onFinished, stop: () => stopWithin(provider) };
}

/** From the standard variables. A span has five attributes, so it needs no limit by default. */
function attributeLimit(kind: 'COUNT' | 'VALUE_LENGTH'): number {
  const name = `ATTRIBUTE_${kind}_LIMIT`;
  return getNumberFromEnv(`OTEL_SPAN_${name}`) ?? getNumberFromEnv(`OTEL_${name}`) ?? Infinity;
}

/** With batches of less than one span, the SDK would send empty ones without end. */
function batchSettings(): Record<string, number> {
  const settings: Record<string, number> = {};
  for (const [name, variable] of Object.entries(BATCH_VARIABLES)) {
    const value = getNumberFromEnv(variable) ?? -1;
    if (value >= (name === 'scheduledDelayMillis' ? 0 : 1)) settings[name] = value;
  }
  return settings;
}

/** As in etcd, an address without a scheme uses gRPC without TLS. */
function createExporter(address: string): SpanExporter {
  if (!/^https?:\/\//.test(address)) return new GrpcExporter({ url: `http://${address}` });
  const url = new URL(address);
  if (url.pathname === '/') url.pathname = '/v1/traces';
  // Options of ours would replace the certificates that the exporter's own variables name.
  const hasOwnTls = Object.keys(process.env).some((name) => /^OTEL_\w+_CERTIFICATE$/.test(name));
  if (url.protocol === 'http:' || hasOwnTls) return new HttpExporter({ url: url.href });
  const httpAgentOptions = { keepAlive: true, secureContext: systemContext({}) };
  return new HttpExporter({ url: url.href, httpAgentOptions });
}

async function stopWithin(provider: TracerProvider): Promise<void> {
  await within(FLUSH_MS_MAX, provider.shutdown()).catch(() => undefined);
}
