// Opens the audit log, and connects it to the APIs that are not gRPC: v2 and the console's own.

import { unescape as unescapePath } from 'node:querystring';
import { prefixRangeEnd, utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { cleanPath } from '../../../lib/base/clean-path.ts';
import { EtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf, shorten } from '../../../lib/base/message-of.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { readTextFile } from '../../../lib/process/text-file.ts';
import { findLosses } from '../../../lib/yaml/losses.ts';
import { parseYaml } from '../../../lib/yaml/yaml.ts';
import type { AuditConfig } from '../../config/config.ts';
import { CONFIG_FILE_BYTES_MAX } from '../../config/limits.ts';
import { REQUEST_BYTES_MAX } from '../../console/limits.ts';
import { StartError } from '../../host/start-error.ts';
import { jsonResponse } from '../../http/responses.ts';
import type { HttpHandler, HttpRequest } from '../../http/types.ts';
import { verifiedV2User } from '../../http/v2/access.ts';
import { type IdentifiedCall, tokenOf } from '../../identity/callers.ts';
import { AuditFile } from '../../log/audit-file.ts';
import type { AuditSubject } from '../../rpc/audit/audit-event.ts';
import { AuditPolicy } from '../../rpc/audit/audit-policy.ts';
import { Auditor, type TokenCall } from '../../rpc/audit/auditor.ts';
import type { Parts } from '../parts/member-parts.ts';
import { asCall } from './tenancy.ts';

type Member = Parts<'auth' | 'access' | 'registry'>;

export interface OpenAudit {
  readonly policy: AuditPolicy;
  readonly file: AuditFile;
}

/** Throws StartError. */
export function openAudit(config: AuditConfig, logger: Logger, bufferBytes?: number): OpenAudit {
  const policy = readAuditPolicy(config);
  try {
    return { policy, file: new AuditFile(config.path, config.rotation, logger, bufferBytes) };
  } catch (cause) {
    throw new StartError(`cannot open --audit-log-path: ${messageOf(cause)}`, { cause });
  }
}

/** Refuses an empty text, and one of which YAML would discard a part. Throws StartError. */
export function readAuditPolicy({ policy, policyFile }: AuditConfig): AuditPolicy {
  const source = policyFile === '' ? '--audit-policy' : `audit policy ${policyFile}`;
  try {
    const text = policyFile === '' ? policy : readTextFile(policyFile, CONFIG_FILE_BYTES_MAX);
    const document = parseYaml(text);
    const [loss] = findLosses(text);
    if (loss !== undefined) {
      throw new Error(`${loss.problem}, so this would be lost: ${shorten(loss.lost)}`);
    }
    if (policy + policyFile !== '' && (document === undefined || document === null)) {
      throw new Error('it is empty; leave the setting out for the default policy');
    }
    return new AuditPolicy(document);
  } catch (cause) {
    throw new StartError(`invalid ${source}: ${messageOf(cause)}`, { cause });
  }
}

export function createAuditor(
  { registry, access, auth }: Member,
  { policy, file }: OpenAudit,
): Auditor {
  const counters = [
    ['lines', 'Requests recorded for the audit log.', () => file.lineCount],
    ['dropped_lines', 'Audit lines lost to a slow or full disk.', () => file.droppedCount],
    ['write_errors', 'Failed writes of the audit log.', () => file.errorCount],
  ] as const;
  for (const [name, help, read] of counters)
    registry.counter(`etcd_audit_${name}_total`, help).read = read;
  const isRoot = (user: string): boolean => auth.hasRole(user, 'root');
  const loginError = (call: TokenCall): EtcdError | undefined => {
    if (!auth.isEnabled) return undefined;
    return new EtcdError(tokenOf(call) === undefined ? 'userEmpty' : 'invalidAuthToken');
  };
  const { nameOf } = access;
  return new Auditor({ policy, sink: file, clock: SYSTEM_CLOCK, nameOf, isRoot, loginError });
}

interface HttpApi {
  readonly via: 'console' | 'v2';
  readonly userOf: (request: HttpRequest) => string;
  readonly callOf?: (request: HttpRequest) => IdentifiedCall;
  /** Undefined for a request that is not audited here. */
  readonly subjectOf: (request: HttpRequest) => AuditSubject | undefined;
}

export function auditV2(auditor: Auditor | undefined, handler: HttpHandler): HttpHandler {
  return auditHttp(auditor, handler, { via: 'v2', userOf: verifiedV2User, subjectOf: v2Subject });
}

/** Its requests below /v3/ become gRPC calls, and are audited as such. */
export function auditConsole(
  { access }: Member,
  auditor: Auditor | undefined,
  handler: HttpHandler,
): HttpHandler {
  const callOf = (request: HttpRequest): IdentifiedCall =>
    asCall({ ...request, headers: authorizationOf(request) });
  const userOf = (request: HttpRequest): string => access.nameOf(callOf(request));
  return auditHttp(auditor, handler, { via: 'console', userOf, callOf, subjectOf: consoleSubject });
}

/** The only header by which the console knows its user. */
function authorizationOf({ headers: { authorization } }: HttpRequest): HttpRequest['headers'] {
  return authorization === undefined ? {} : { authorization };
}

function auditHttp(
  auditor: Auditor | undefined,
  handler: HttpHandler,
  { via, userOf, callOf, subjectOf }: HttpApi,
): HttpHandler {
  if (auditor === undefined) return handler;
  return (request, respond) => {
    const subject = subjectOf(request);
    if (subject === undefined) return handler(request, respond);
    const refusal = auditor.refusal(userOf(request), subject, callOf?.(request));
    const status = refusal?.code === 'limitExceeded' ? 429 : 401;
    if (refusal !== undefined) return respond(jsonResponse(status, { message: refusal.message }));
    const method = `${request.method} ${request.path.split('/', 3).join('/')}`;
    return handler(request, (response) => {
      const caller = { via, user: userOf(request), address: request.remoteAddress ?? '' };
      const result = response.status < 300 ? 'OK' : `HTTP ${response.status}`;
      const revision = Number(response.headers['X-Etcd-Index'] ?? 0);
      auditor.log(caller, method, subject, { result, revision });
      respond(response);
    });
  };
}

function v2Subject({ method, path }: HttpRequest): AuditSubject {
  const isRead = method === 'GET' || method === 'HEAD';
  if (!path.startsWith('/v2/keys'))
    return { kind: isRead ? 'read' : 'admin', ranges: [], target: { path } };
  const key = utf8Bytes(cleanPath(`/${unescapePath(path.slice('/v2/keys'.length))}`));
  // A read or a deletion may cover a whole directory.
  const range = isRead || method === 'DELETE' ? { key, rangeEnd: prefixRangeEnd(key) } : { key };
  return { kind: isRead ? 'read' : 'write', ranges: [range] };
}

function consoleSubject({ path, body }: HttpRequest): AuditSubject | undefined {
  if (!path.startsWith('/api/')) return undefined;
  try {
    const { prefix }: { prefix?: unknown } = JSON.parse(
      utf8Text(body.subarray(0, REQUEST_BYTES_MAX)),
    );
    const key = typeof prefix === 'string' ? Buffer.from(prefix, 'latin1') : undefined;
    return {
      kind: 'read',
      ranges: key === undefined ? [] : [{ key, rangeEnd: prefixRangeEnd(key) }],
    };
  } catch {
    // The console refuses it.
    return { kind: 'read', ranges: [] };
  }
}
