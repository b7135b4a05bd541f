// Reads the tracing settings. etcd: server/embed/config_tracing.go.
import type { TracingConfig } from './config.ts';
import { ConfigError } from './config-error.ts';
import type { FlagValues } from './flag-values.ts';

const MILLION = 1_000_000;

/** Undefined when it is off. Throws ConfigError. */
export function readTracing(values: FlagValues): TracingConfig | undefined {
  if (!values.isOn('enable-distributed-tracing')) return undefined;
  const samplesPerMillion = values.count('distributed-tracing-sampling-rate');
  if (samplesPerMillion < 0) throw invalid('must be positive');
  if (samplesPerMillion > MILLION) throw invalid(`must be less than ${MILLION}`);
  return {
    address: values.text('distributed-tracing-address'),
    serviceName: values.text('distributed-tracing-service-name'),
    instanceId: values.text('distributed-tracing-instance-id'),
    samplesPerMillion,
  };
}

function invalid(rule: string): ConfigError {
  return new ConfigError(
    `distributed tracing configurition is not valid: (tracing sampling rate ${rule})`,
  );
}
