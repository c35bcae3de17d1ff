import { HoldfastError, isHoldfastError } from "@holdfast/base";
import type { ExecuteResponse } from "@holdfast/proto/master/v1/master";

/**
 * Awaits a command with newly written chunks. If the masters refuse the chunks, for example because their grant has
 * expired, sending the data again will succeed, so `precondition` is converted to `unavailable`.
 */
export async function placing(execution: Promise<ExecuteResponse>): Promise<ExecuteResponse> {
  try {
    return await execution;
  } catch (cause) {
    if (!isHoldfastError(cause, "precondition")) throw cause;
    const message =
      "The upload took longer than its places in the cluster were kept. Nothing was stored of it. Send it again.";
    throw new HoldfastError("unavailable", message, { cause });
  }
}
