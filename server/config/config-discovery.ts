// Reads the discovery settings and validates them as etcd does. etcd: server/embed/config.go
// Validate.
import type { DiscoveryConfig } from './config.ts';
import { ConfigError } from './config-error.ts';
import type { FlagValues } from './flag-values.ts';

/** Reads the settings; `initialClusterText` is empty when discovery is to find the members. */
export function readDiscovery(values: FlagValues, initialClusterText: string): DiscoveryConfig {
  const srvDomain = values.text('discovery-srv');
  const endpoints = values.list('discovery-endpoints');
  const token = values.text('discovery-token');
  const ways = [initialClusterText !== '', srvDomain !== '', endpoints.length > 0];
  if (ways.filter(Boolean).length > 1) {
    throw new ConfigError(
      'multiple discovery or bootstrap flags are set. Choose one of "initial-cluster", "discovery-endpoints" or "discovery-srv"',
    );
  }
  if ((token !== '') !== endpoints.length > 0) {
    throw new ConfigError('both --discovery-token and --discovery-endpoints must be set');
  }
  if (endpoints.some((endpoint) => endpoint.trim() === '')) {
    throw new ConfigError('--discovery-endpoints must not contain empty endpoints');
  }
  return {
    srvDomain,
    srvServiceName: values.text('discovery-srv-name'),
    endpoints,
    token,
    dialTimeoutMs: values.durationMs('discovery-dial-timeout'),
    requestTimeoutMs: values.durationMs('discovery-request-timeout'),
    keepaliveTimeMs: values.durationMs('discovery-keepalive-time'),
    keepaliveTimeoutMs: values.durationMs('discovery-keepalive-timeout'),
    insecureTransport: values.isOn('discovery-insecure-transport'),
    insecureSkipTlsVerify: values.isOn('discovery-insecure-skip-tls-verify'),
    certFile: values.text('discovery-cert'),
    keyFile: values.text('discovery-key'),
    caFile: values.text('discovery-cacert'),
    user: values.text('discovery-user'),
    password: values.text('discovery-password'),
  };
}
