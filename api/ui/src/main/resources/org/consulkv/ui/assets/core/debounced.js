import { notify } from "./state.js";

const DELAY_MILLIS = 200;

/**
 * The result of a computation that runs when the user pauses typing.
 * @template {unknown[]} Inputs
 * @template T
 */
export class Debounced {
  /** Why the last computation failed. @type {unknown} */
  error;

  #compute;
  /** @type {Inputs | undefined} */
  #inputs;
  /** @type {T | undefined} */
  #result;

  /** @param {(...inputs: Inputs) => Promise<T>} compute */
  constructor(compute) {
    this.#compute = compute;
  }

  /**
   * Returns the latest result, which may be for earlier inputs. Views render again when there is a new one.
   * @param {Inputs} inputs
   */
  of(...inputs) {
    if (!this.#inputs?.every((input, at) => input === inputs[at])) {
      this.#inputs = inputs;
      setTimeout(() => this.#run(inputs), DELAY_MILLIS);
    }
    return this.#result;
  }

  /** @param {Inputs} inputs */
  async #run(inputs) {
    if (inputs !== this.#inputs) return;
    const [outcome] = await Promise.allSettled([this.#compute(...inputs)]);
    if (inputs !== this.#inputs) return;
    this.#result = outcome.status === "fulfilled" ? outcome.value : undefined;
    this.error = outcome.status === "rejected" ? outcome.reason : undefined;
    notify();
  }
}
