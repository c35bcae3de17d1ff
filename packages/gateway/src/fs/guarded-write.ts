import { linkAbort } from "@holdfast/runtime";
import type { FileSystemDeps } from "./deps.ts";
import type { RequestScope } from "./ports.ts";

export interface GuardedWrite<T> {
  /** Length stated by the client, if any. Small uploads reserve less memory. */
  readonly lengthBytes: number | undefined;
  /** Runs in parallel. If it rejects, the write is aborted and its error is thrown. */
  readonly check?: (scope: RequestScope) => Promise<void>;
  readonly write: (scope: RequestScope) => Promise<T>;
}

/** Reserves memory for a write, and aborts it if the check fails. */
export async function writeGuarded<T>(deps: FileSystemDeps, work: GuardedWrite<T>, scope: RequestScope): Promise<T> {
  const share = Math.min(work.lengthBytes ?? deps.uploadHeldBytesMax, deps.uploadHeldBytesMax);
  const release = await deps.budget.acquire(share, scope.signal);
  const stop = linkAbort(scope.signal);
  const inner: RequestScope = { ...scope, signal: stop.signal };
  let refusal: { readonly thrown: unknown } | undefined;
  const check = work.check?.(inner).catch((thrown: unknown) => {
    refusal ??= { thrown };
    stop.abort();
  });
  try {
    const written = await work.write(inner);
    await check;
    if (refusal !== undefined) throw refusal.thrown;
    return written;
  } catch (thrown) {
    if (refusal !== undefined) throw refusal.thrown;
    stop.abort();
    await check;
    throw thrown;
  } finally {
    stop.release();
    release();
  }
}
