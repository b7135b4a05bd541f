// Reads the certificates that a member has loaded from its metrics, which it serves without TLS.
// See server/listen/tls-metrics.ts for their meaning.
import { SURFACES, type Surface } from '../api/tls.ts';
import type {
  ConnectedClient,
  Handshake,
  LastCall,
  LoadedAs,
  LoadedCertificate,
  LoadedCertificates,
} from '../model/loaded.ts';

const LOADED = 'etcd_server_tls_certificate_expiration_timestamp_seconds';
const LAST_HANDSHAKE = 'etcd_server_tls_last_handshake_timestamp_seconds';
const LAST_CALL = 'etcd_server_last_connection_timestamp_seconds';
const CONNECTED = 'etcd_server_tls_connected_client_info';
const NAMES: readonly string[] = [LOADED, LAST_HANDSHAKE, LAST_CALL, CONNECTED];
const USES: readonly LoadedAs[] = ['authority', 'server', 'client'];

export function parseLoaded(metrics: string): LoadedCertificates {
  const certificates: LoadedCertificate[] = [];
  const handshakes: Handshake[] = [];
  const clients: ConnectedClient[] = [];
  const lastCalls: LastCall[] = [];
  for (const line of metrics.split('\n')) {
    const [, name = '', inside = '', value] = /^(\w+)\{(.*)\} (\S+)$/.exec(line) ?? [];
    if (!NAMES.includes(name)) continue;
    const labels = new Map(
      [...inside.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, key = '', text = '']) => [
        key,
        text,
      ]),
    );
    const surface = SURFACES.find((each): each is Surface => each === labels.get('endpoint'));
    if (surface === undefined) continue;
    const use = USES.find((each) => each === labels.get('use'));
    const [fingerprint, issuer] = [labels.get('fingerprint'), labels.get('issuer')];
    const atMs = Number(value) * 1000;
    if (name === LAST_CALL) {
      lastCalls.push({ surface, isSecure: labels.get('tls') === 'true', atMs });
    } else if (name === LOADED && use !== undefined && fingerprint !== undefined) {
      certificates.push({ surface, use, fingerprint, notAfterMs: atMs });
    } else if (name === LAST_HANDSHAKE && issuer !== undefined) {
      handshakes.push({ surface, issuer, atMs });
    } else if (name === CONNECTED && issuer !== undefined) {
      clients.push({
        issuer,
        name: labels.get('name') ?? '',
        address: labels.get('address') ?? '',
      });
    }
  }
  return { isTold: certificates.length > 0, certificates, handshakes, clients, lastCalls };
}
