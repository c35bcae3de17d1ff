import { HoldfastError, mebibyte, minuteMs, sumOf, toHex } from "@holdfast/base";
import type { DiagnosticsRequest } from "@holdfast/proto/support/v1/support";
import type { Timer, Timers } from "@holdfast/runtime";

interface Collection {
  readonly request: DiagnosticsRequest;
  /** The answers by machine id. An answer is empty if there was no room for it, or once the caller has received it. */
  readonly answers: Map<number, Uint8Array>;
  expiry: Timer | undefined;
}

const keyBytes = 32;
const collectionsMax = 4;
const namesLengthMax = 64 * 1024;
/** The limits for the answer of one machine, and for the answers that one collection holds at a time. */
const bytesMax = { answer: mebibyte, collection: 8 * mebibyte };

/**
 * Passes administrators' requests for diagnostics to the machines, and holds the answers until they are fetched. The
 * leader cannot call a supervisor, so each supervisor learns of a request from the response to its next report. Nothing
 * is committed: after an election, the administrator's next call starts the collection again.
 */
export class DiagnosticsRequests {
  readonly #timers: Pick<Timers, "after">;
  readonly #collections = new Map<string, Collection>();

  constructor(timers: Pick<Timers, "after">) {
    this.#timers = timers;
  }

  /**
   * Starts or continues a collection, and returns the answers of the machines that are not in `receivedIds`. Errors:
   * invalidArgument, tooBusy.
   */
  collect(
    request: DiagnosticsRequest | undefined,
    receivedIds: readonly number[],
  ): { machineId: number; files: Uint8Array }[] {
    if (request?.pseudonymKey.length !== keyBytes || request.knownNames.join().length > namesLengthMax)
      throw new HoldfastError(
        "invalidArgument",
        "A request for diagnostics needs a key of 32 bytes, and at most 64 KiB of names.",
      );
    const key = toHex(request.pseudonymKey);
    if (!this.#collections.has(key) && this.#collections.size >= collectionsMax)
      throw new HoldfastError("tooBusy", "Too many support bundles are being collected. Try again in a minute.");
    const collection = this.#collections.get(key) ?? { request, answers: new Map(), expiry: undefined };
    this.#collections.set(key, collection);
    collection.expiry?.cancel();
    collection.expiry = this.#timers.after(minuteMs, () => this.#collections.delete(key));
    const { answers } = collection;
    const received = new Set(receivedIds);
    for (const machineId of answers.keys()) if (received.has(machineId)) answers.set(machineId, new Uint8Array());
    return [...answers].flatMap(([machineId, files]) => (received.has(machineId) ? [] : [{ machineId, files }]));
  }

  /** Returns a request that the machine has not answered yet. */
  pendingFor(machineId: number): DiagnosticsRequest | undefined {
    return [...this.#collections.values()].find(({ answers }) => !answers.has(machineId))?.request;
  }

  /** Stores a machine's answer. An answer that nobody has asked for is ignored. */
  answer(machineId: number, pseudonymKey: Uint8Array, files: Uint8Array): void {
    const answers = this.#collections.get(toHex(pseudonymKey))?.answers;
    if (answers === undefined) return;
    const freeBytes = bytesMax.collection - sumOf([...answers.values()], ({ length }) => length);
    answers.set(machineId, files.length <= Math.min(bytesMax.answer, freeBytes) ? files : new Uint8Array());
  }
}
