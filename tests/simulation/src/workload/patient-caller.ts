import { type HoldfastError, isHoldfastError, stackOf, toHex } from "@holdfast/base";
import type { Gateway, RequestScope } from "@holdfast/gateway";
import type { SeededRandom, SimProcess } from "@holdfast/runtime/sim";

/** A running or paused gateway. */
export interface GatewayAccess {
  readonly process: SimProcess;
  readonly gateway: Gateway;
}

/** Returns the gateways that can be called now. */
export type Gateways = () => readonly GatewayAccess[];

export interface PatientCallerDeps {
  /** The simulated process whose timers are used for timeouts. */
  readonly process: SimProcess;
  readonly random: SeededRandom;
  readonly gateways: Gateways;
  readonly report: (violation: string) => void;
}

/** The final result of a request. */
export type Outcome<T> =
  | { readonly kind: "done"; readonly value: T }
  | { readonly kind: "refused"; readonly error: HoldfastError };

type Attempt<T> = Outcome<T> | { readonly kind: "again" };

const attemptTimeoutMs = 4_000;
const retryDelayMs = 100;

/** Repeats a request with the same request id at all gateways until it is answered. */
export class PatientCaller {
  readonly #deps: PatientCallerDeps;
  #attemptCount = 0;

  constructor(deps: PatientCallerDeps) {
    this.#deps = deps;
  }

  /** Retries after all failures that faults can cause. A refusal is an answer. */
  async call<T>(work: (gateway: Gateway, scope: RequestScope) => Promise<T>): Promise<Outcome<T>> {
    const requestId = toHex(this.#deps.random.bytes(16));
    for (;;) {
      const attempt = await this.#attempt(work, requestId);
      if (attempt.kind !== "again") return attempt;
      await this.#deps.process.timers.sleep(retryDelayMs);
    }
  }

  /** A single attempt with a time limit, because a dead gateway never answers. */
  #attempt<T>(work: (gateway: Gateway, scope: RequestScope) => Promise<T>, requestId: string): Promise<Attempt<T>> {
    const gateways = this.#deps.gateways();
    const access = gateways[this.#attemptCount++ % Math.max(1, gateways.length)];
    if (access === undefined) return Promise.resolve({ kind: "again" });
    return new Promise((resolve) => {
      const controller = new AbortController();
      const timer = this.#deps.process.timers.after(attemptTimeoutMs, () => {
        access.process.enter(() => controller.abort());
        resolve({ kind: "again" });
      });
      const settle = (attempt: Attempt<T>): void => {
        timer.cancel();
        resolve(attempt);
      };
      access.process.enter(() => {
        work(access.gateway, { requestId, signal: controller.signal }).then(
          (value) => settle({ kind: "done", value }),
          (error: unknown) => settle(this.#judge(error)),
        );
      });
    });
  }

  #judge(error: unknown): { readonly kind: "refused"; readonly error: HoldfastError } | { readonly kind: "again" } {
    if (isHoldfastError(error, "unavailable", "notLeader", "tooBusy", "deadline", "cancelled", "noSpace", "dataLoss"))
      return { kind: "again" };
    if (!isHoldfastError(error) || error.kind === "internal")
      this.#deps.report(`a bug came out of a gateway: ${stackOf(error)}`);
    return isHoldfastError(error) ? { kind: "refused", error } : { kind: "again" };
  }
}
