// Picks the endpoint for the next gateway connection among the active endpoints with the lowest
// priority value: by weight if there are weights, otherwise round-robin. Pure. etcd:
// server/proxy/tcpproxy, RFC 2782.

export interface GatewayEndpoint {
  readonly host: string;
  readonly port: number;
  /** The lowest is used first. */
  readonly priority: number;
  /** Share of connections. Weight 0 gets very few if other endpoints have a weight. */
  readonly weight: number;
}

/** Endpoints with weight 0 get one in this many connections. */
const WEIGHTED_PREFERENCE_FACTOR = 100;

export class EndpointChoice<Endpoint extends GatewayEndpoint> {
  readonly #endpoints: readonly Endpoint[];
  readonly #inactive: Set<Endpoint>;
  /** Returns a number in [0, 1). */
  readonly #random: () => number;
  #turn: number;

  constructor(endpoints: readonly Endpoint[], random: () => number) {
    this.#endpoints = endpoints;
    this.#inactive = new Set();
    this.#random = random;
    this.#turn = 0;
  }

  get inactive(): readonly Endpoint[] {
    return [...this.#inactive];
  }

  setActive(endpoint: Endpoint, isActive: boolean): void {
    if (isActive) this.#inactive.delete(endpoint);
    else this.#inactive.add(endpoint);
  }

  /** Undefined when none is active. */
  pick(): Endpoint | undefined {
    const active = this.#endpoints.filter((endpoint) => !this.#inactive.has(endpoint));
    const priority = Math.min(...active.map((endpoint) => endpoint.priority));
    const best = active.filter((endpoint) => endpoint.priority === priority);
    const weighted = best.filter(({ weight }) => weight > 0);
    const unweighted = best.filter(({ weight }) => weight === 0);
    if (weighted.length === 0) return this.#next(unweighted);
    const isException = unweighted.length > 0 && this.#random() * WEIGHTED_PREFERENCE_FACTOR < 1;
    return isException ? this.#next(unweighted) : this.#byWeight(weighted);
  }

  #next(endpoints: readonly Endpoint[]): Endpoint | undefined {
    return endpoints[this.#turn++ % endpoints.length];
  }

  #byWeight(endpoints: readonly Endpoint[]): Endpoint | undefined {
    const sum = endpoints.reduce((total, { weight }) => total + weight, 0);
    let left = this.#random() * sum;
    return endpoints.find(({ weight }) => {
      left -= weight;
      return left < 0;
    });
  }
}
