import { HoldfastError } from "@holdfast/base";
import type { CallOptions } from "@holdfast/rpc";
import type { Timer, Timers } from "@holdfast/runtime";

/**
 * In "stopped" mode, calls fail immediately, as if the process had crashed. In "partitioned" mode they hang, as if
 * packets were being lost.
 */
export type GateMode = "open" | "stopped" | "partitioned";

/** The ways in which a caller can end a call early. */
export type CallLimits = Pick<CallOptions, "signal" | "timeoutMs">;

/** All calls of this node, incoming and outgoing, pass through this gate, so that a drill can fail or delay them. */
export class DrillGate {
  readonly #calls = new Set<GatedCall>();
  readonly #onOpen: (() => void)[] = [];
  #mode: GateMode = "open";

  get mode(): GateMode {
    return this.#mode;
  }

  /** Changes the mode for calls in progress as well as for later ones. */
  set(mode: GateMode): void {
    if (mode === this.#mode) return;
    this.#mode = mode;
    if (mode === "stopped") for (const call of [...this.#calls]) call.cut(stoppedByDrill());
    if (mode !== "partitioned") for (const callback of this.#onOpen.splice(0)) callback();
  }

  /** Calls back once no partition is active; immediately if there is none. */
  whenNotPartitioned(callback: () => void): void {
    if (this.#mode === "partitioned") this.#onOpen.push(callback);
    else callback();
  }

  /** Registers a call. The caller must call `end` on the result. */
  begin(limits: CallLimits, timers: Timers): GatedCall {
    const call = new GatedCall(this, limits, { timers, onEnd: (ended) => this.#calls.delete(ended) });
    // A call with an aborted signal has ended already.
    if (limits.signal?.aborted !== true) this.#calls.add(call);
    return call;
  }
}

/** One call that passes through the gate. */
export class GatedCall {
  readonly #gate: DrillGate;
  readonly #onEnd: (call: GatedCall) => void;
  readonly #callerSignal: AbortSignal | undefined;
  readonly #inner = new AbortController();
  readonly #rejects = new Set<(error: HoldfastError) => void>();
  readonly #deadline: Timer | undefined;
  readonly #onCallerAbort = (): void => this.cut(new HoldfastError("cancelled", "The call was cancelled."));
  #cutError: HoldfastError | undefined;

  constructor(
    gate: DrillGate,
    { signal, timeoutMs }: CallLimits,
    { timers, onEnd }: { readonly timers: Timers; readonly onEnd: (call: GatedCall) => void },
  ) {
    this.#gate = gate;
    this.#onEnd = onEnd;
    this.#callerSignal = signal;
    const late = (): void => this.cut(new HoldfastError("deadline", "The call timed out."));
    this.#deadline = timeoutMs === undefined ? undefined : timers.after(timeoutMs, late);
    if (signal?.aborted === true) this.#onCallerAbort();
    else signal?.addEventListener("abort", this.#onCallerAbort, { once: true });
  }

  /** Aborts when the call has ended. During a partition, this is delayed until the partition ends. */
  get signal(): AbortSignal {
    return this.#inner.signal;
  }

  get mayPass(): boolean {
    return this.#gate.mode === "open";
  }

  /** Waits while a partition is active. Errors: unavailable ("stopped"), cancelled, deadline. */
  async pass(): Promise<void> {
    while (this.#gate.mode === "partitioned") {
      await this.race(new Promise<void>((resolve) => this.#gate.whenNotPartitioned(resolve)));
    }
    if (this.#gate.mode === "stopped") throw stoppedByDrill();
  }

  /** Settles like `promise`, but rejects early if `cut` is called. */
  race<T>(promise: Promise<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (this.#cutError !== undefined) reject(this.#cutError);
      else this.#rejects.add(reject);
      promise.then(
        (value) => {
          this.#rejects.delete(reject);
          resolve(value);
        },
        (error: unknown) => {
          this.#rejects.delete(reject);
          reject(error instanceof Error ? error : new Error(String(error)));
        },
      );
    });
  }

  /** Fails every current and future `race` of this call with `error`, and ends the call. */
  cut(error: HoldfastError): void {
    this.#cutError ??= error;
    for (const reject of this.#rejects) reject(this.#cutError);
    this.#rejects.clear();
    this.end();
  }

  /** Releases the call's timer and listener, and aborts `signal` once no partition is active. Idempotent. */
  end(): void {
    this.#deadline?.cancel();
    this.#callerSignal?.removeEventListener("abort", this.#onCallerAbort);
    this.#onEnd(this);
    this.#gate.whenNotPartitioned(() => this.#inner.abort(callEnded));
  }
}

/**
 * All calls share this error object, because creating an error with a stack trace would cost more than ending the call.
 */
const callEnded = new HoldfastError("cancelled", "The call is over.");

function stoppedByDrill(): HoldfastError {
  return new HoldfastError("unavailable", "This node is not responding because a failure drill has stopped it.");
}
