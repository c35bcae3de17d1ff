import type { HoldfastError } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";
import { noAnswerInTime } from "../errors/wire-error.ts";
import { callerGaveUp, type OpenCall } from "./call.ts";

/**
 * Cancels a call when its deadline passes or its signal aborts, or immediately if the signal has already aborted. Call
 * the returned function when the call ends.
 */
export function watchCaller(
  { signal, timeoutMs }: OpenCall,
  timers: Timers,
  call: { cancel(error: HoldfastError): void },
): () => void {
  if (signal?.aborted === true) {
    call.cancel(callerGaveUp(signal));
    return () => undefined;
  }
  const late = (): void => call.cancel(noAnswerInTime());
  const deadline = timeoutMs === undefined ? undefined : timers.after(Math.max(0, timeoutMs), late);
  if (signal === undefined) return () => deadline?.cancel();
  const onAbort = (): void => call.cancel(callerGaveUp(signal));
  signal.addEventListener("abort", onAbort);
  return () => {
    deadline?.cancel();
    signal.removeEventListener("abort", onAbort);
  };
}
