// The container health check outside Kubernetes. It exits with 0 if the server reports healthy. Set
// ETCD_TS_HEALTH_URL if the server uses another port or only TLS.
import { messageOf } from '../../lib/base/message-of.ts';
import { writeOut } from '../../lib/process/output.ts';

const ANSWER_WITHIN_MS = 4_000;

const url = process.env['ETCD_TS_HEALTH_URL'] ?? 'http://127.0.0.1:2379/health';
try {
  const response = await fetch(url, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
  writeOut(`${response.status} ${await response.text()}\n`);
  process.exitCode = response.ok ? 0 : 1;
} catch (error) {
  writeOut(`${url}: ${messageOf(error)}\n`);
  process.exitCode = 1;
}
