// Runs calls under a program's fault policies, or with default retries if it has none.
import { ClientError } from '../client-error.ts';
import { GRPCUnavailableError } from './errors.ts';
import { ATTEMPTS_MAX } from './limits.ts';
import { endpointOf, type FaultPolicy } from './options.ts';

/** Our client skips a member that has failed, so each attempt goes to another one. */
export async function repeatWhileUnavailable<Result>(call: () => Promise<Result>): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call();
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || !(error instanceof GRPCUnavailableError)) throw error;
      const hasWaitedToConnect =
        error.cause instanceof ClientError && error.cause.origin === 'client';
      if (hasWaitedToConnect) throw error;
    }
  }
}

/**
 * If a circuit breaker opens between attempts, throws the failure that opened it, which is more
 * informative.
 */
export async function underPolicy<Result>(
  policy: FaultPolicy,
  call: () => Promise<Result>,
): Promise<Result> {
  let reason: unknown;
  const remember = (error: unknown): never => {
    if (!isBrokenCircuit(error)) reason = error;
    throw error;
  };
  try {
    return await policy.execute(() => call().catch(remember));
  } catch (error) {
    throw isBrokenCircuit(error) ? (reason ?? error) : error;
  }
}

function isBrokenCircuit(error: unknown): boolean {
  return error instanceof Error && 'isBrokenCircuitError' in error;
}

export class HostPolicies {
  readonly #policies: readonly { readonly endpoint: string; readonly policy: FaultPolicy }[];

  constructor(hosts: readonly string[], policyOf: (host: string) => FaultPolicy) {
    this.#policies = hosts.map((host) => ({ endpoint: endpointOf(host), policy: policyOf(host) }));
  }

  /** Makes the call at the first of `endpoints` whose policy admits it. */
  async run<Result>(
    endpoints: readonly string[],
    call: (endpoint: string) => Promise<Result>,
  ): Promise<Result> {
    let rejection: unknown;
    let isAdmitted = false;
    for (const { endpoint, policy } of endpoints.flatMap((one) => this.#at(one))) {
      try {
        return await policy.execute(() => {
          isAdmitted = true;
          return call(endpoint);
        });
      } catch (error) {
        if (isAdmitted) throw error;
        rejection = error;
      }
    }
    throw rejection;
  }

  /** Counts a broken stream as one failed call, also for a policy that retries. */
  report(endpoint: string, error: Error): void {
    let attempts = 0;
    const failOnce = async (): Promise<void> => {
      if (attempts++ === 0) throw error;
    };
    this.run([endpoint], failOnce).catch(() => undefined);
  }

  #at(wanted: string) {
    return this.#policies.filter(({ endpoint }) => endpoint === wanted);
  }
}
