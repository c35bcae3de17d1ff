import { linkAbort } from "@holdfast/runtime";
import type { RequestScope } from "../ports.ts";
import type { UploadMemory } from "./upload-memory.ts";

export interface GuardedWrite<T> {
  /** The memory that is reserved for the upload. It is released when the write ends. */
  readonly memory: UploadMemory;
  /** Runs in parallel with the write. If it rejects, the write is aborted and the check's error is thrown. */
  readonly check?: (scope: RequestScope) => Promise<void>;
  readonly write: (scope: RequestScope) => Promise<T>;
}

/** Runs a write, aborts it if the check fails, and releases its memory at the end. */
export async function writeGuarded<T>(work: GuardedWrite<T>, scope: RequestScope): Promise<T> {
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
    work.memory.release();
  }
}
