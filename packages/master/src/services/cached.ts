import type { Clock } from "@holdfast/runtime";

/**
 * Caches the result of `produce` for `cacheMs`, or until a caller passes a different `key`. Concurrent callers share
 * one call of `produce`. Errors are not cached.
 */
export function cached<T>(clock: Clock, produce: () => Promise<T>, cacheMs = 1000): (key?: string) => Promise<T> {
  let latest: { readonly atMs: number; readonly key: string; readonly answer: Promise<T> } | undefined;
  return (key = "") => {
    const nowMs = clock.monotonicMs();
    if (latest?.key === key && nowMs - latest.atMs < cacheMs) return latest.answer;
    const answer = produce();
    latest = { atMs: nowMs, key, answer };
    answer.catch(() => {
      if (latest?.answer === answer) latest = undefined;
    });
    return answer;
  };
}
