// The public API for embedding a member: `import { startServer } from 'etcd-ts/server'`.

export type { LogFields, Logger } from '../../lib/base/logger.ts';
export { ConfigError } from '../config/config-error.ts';
export type { ServerFlags } from './flag-config.ts';
export { type EtcdServer, type ServerOptions, startServer } from './start-server.ts';
