// A budget that limits abuse without a clock. Overspending closes or slows the connection; useful
// work and ticks refill it.

export class Budget {
  readonly #max: number;
  #left: number;

  constructor(max: number) {
    this.#max = max;
    this.#left = max;
  }

  /** How much has been spent beyond the allowance. */
  get debt(): number {
    return Math.max(0, -this.#left);
  }

  /** False when the allowance is used up. */
  spend(price: number): boolean {
    this.#left -= price;
    return this.#left >= 0;
  }

  earn(amount: number): void {
    const left = this.#left + amount;
    this.#left = Math.min(left, this.#max);
  }
}
