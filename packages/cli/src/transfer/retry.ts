import { randomBytes } from "node:crypto";
import type { CallOptions } from "@connectrpc/connect";
import { backOffMs, HoldfastError, isHoldfastError } from "@holdfast/base";
import { setTimeout as delay } from "node:timers/promises";

/** Long enough for a killed gateway or leader to be replaced. */
const retryForMs = 120_000;
const pauses = { minMs: 250, maxMs: 8_000 };

const silenceMsMax = 2_000;
let hasToldOfWaiting = false;

/** An error about one item that is not tried again and does not end a transfer of several, whatever its kind. */
export class FinalError extends HoldfastError {}

/** Random. Use the same id for all attempts of a request, so that it is executed once. */
export function newRequestId(): string {
  return randomBytes(16).toString("hex");
}

/** Calls a method that changes something. Every retry has the same request id, so the change is made exactly once. */
export function sendChange<Request extends { readonly requestId?: string | undefined }, Answer>(
  method: (request: Request, options: CallOptions) => Promise<Answer>,
  fields: NoInfer<Request>,
  signal?: AbortSignal,
): Promise<Answer> {
  const request = { ...fields, requestId: newRequestId() };
  return withRetries(() => method(request, signal === undefined ? {} : { signal }), signal);
}

/** Repeats `attempt` after temporary errors. It must be idempotent. */
export async function withRetries<T>(attempt: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  const startedAtMs = performance.now();
  for (let tries = 0; ; tries++) {
    try {
      return await attempt();
    } catch (error) {
      const isPassing =
        isHoldfastError(error, "unavailable", "tooBusy", "notLeader", "deadline") && !(error instanceof FinalError);
      if (!isPassing || signal?.aborted === true || performance.now() - startedAtMs > retryForMs) throw error;
      if (!hasToldOfWaiting && performance.now() - startedAtMs > silenceMsMax && !isHoldfastError(error, "tooBusy")) {
        hasToldOfWaiting = true;
        const reason = isHoldfastError(error, "notLeader")
          ? "No master leads."
          : (error as Error).message.replace(/(?<=\.) .*/, "");
        process.stderr.write(`Trying again for up to two minutes: ${reason}\n`);
      }
      await delay(backOffMs(pauses, tries, Math.random()), undefined, signal === undefined ? {} : { signal }).catch(
        (cause: unknown) => {
          throw new HoldfastError("cancelled", "Interrupted.", { cause });
        },
      );
    }
  }
}
