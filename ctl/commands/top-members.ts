// Asks each member for `etcdctl top`, and explains why one has no answer.

import type { EtcdClient } from '../../client/client.ts';
import { GrpcStatus, isEtcdError } from '../../lib/base/errors.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Invocation } from '../../lib/command-line/command.ts';
import { Exit, ExitError, SilentExit } from '../../lib/command-line/exit-error.ts';
import { writeError } from '../../lib/process/output.ts';
import { atEndpoint, endpointsToAsk } from '../endpoints.ts';
import { isCallFailure } from '../failure.ts';
import { clientSettings, openClient } from '../global-flags.ts';
import { REFUSAL_PROBE_MS } from '../limits.ts';
import { refusalText, withCause } from './endpoint.ts';

/** Asks all endpoints at the same time, and shows the answers even if some are missing. */
export async function askMembers<Answer>(
  invocation: Invocation,
  ask: (client: EtcdClient, endpoint: string) => Promise<Answer>,
  show: (answers: Answer[]) => void,
): Promise<void> {
  const settings = await clientSettings(invocation);
  // Counting needs no quorum, so the list of members must not need one either.
  const endpoints = await endpointsToAsk(invocation, settings, false);
  const askOne = (endpoint: string): Promise<Answer> =>
    atEndpoint(settings, endpoint, async (client) => {
      try {
        return await ask(client, endpoint);
      } catch (error) {
        const isLearner = isEtcdError(error) && error.code === 'notSupportedForLearner';
        if (!isLearner || settings.credentials === undefined) throw await explained(error, client);
        // A learner refuses logins, but accepts the token of a voter.
        await using wider = await openClient(settings, endpoints);
        return await ask(wider, endpoint);
      }
    });
  const failures: ExitError[] = [];
  const refusals: unknown[] = [];
  const answers = await Promise.all(
    endpoints.map((endpoint) =>
      askOne(endpoint).then(
        (answer) => [answer],
        async (error: unknown) => {
          if (isCallFailure(error) && error.status === GrpcStatus.invalidArgument)
            refusals.push(error);
          const cause = await withCause(refusalText(messageOf(error)), endpoint, settings);
          const exitCode = error instanceof ExitError ? error.exitCode : Exit.error;
          failures.push(new ExitError(exitCode, escapeControls(`${endpoint}: ${cause}`)));
          return [];
        },
      ),
    ),
  );
  // The request is at fault, not a member.
  if (refusals.length > 0 && refusals.length === endpoints.length) throw refusals[0];
  const [code = Exit.error, ...otherCodes] = new Set(failures.map(({ exitCode }) => exitCode));
  const exitCode = otherCodes.length === 0 ? code : Exit.error;
  const last = failures.length === endpoints.length ? failures.pop() : undefined;
  if (last === undefined) show(answers.flat());
  for (const { message } of failures) writeError(`Not counted: ${message}\n`);
  if (last !== undefined) throw new ExitError(exitCode, last.message);
  if (failures.length > 0) throw new SilentExit(exitCode);
}

/** Replaces the error of a server that lacks top with one that says what it is. */
export async function explained(error: unknown, client: EtcdClient): Promise<unknown> {
  if (!isCallFailure(error)) return error;
  const { status, message } = error;
  if (status !== GrpcStatus.unimplemented) return error;
  if (message.startsWith('a gRPC proxy')) return new ExitError(Exit.badFeature, message);
  const what = await serverKindOf(client);
  return new ExitError(
    Exit.badFeature,
    `top needs a member that runs etcd-ts, and this is ${what}`,
  );
}

/** A proxy lists itself as a member without an ID, unless it is set to show the real members. */
async function serverKindOf(client: EtcdClient): Promise<string> {
  const { members } = await client.cluster
    .memberList({ linearizable: false, timeoutMs: REFUSAL_PROBE_MS })
    .catch(() => ({ members: [] }));
  if (members[0]?.id === 0n) return 'a gRPC proxy';
  const hostOf = (url: string): string => url.replace(/^\w+:\/\//, '');
  const hosts = members.flatMap(({ clientUrls }) => clientUrls.map(hostOf));
  const isMember = client.endpoints.every((endpoint) => hosts.includes(hostOf(endpoint)));
  return isMember ? 'Go etcd' : 'Go etcd or a gRPC proxy';
}
