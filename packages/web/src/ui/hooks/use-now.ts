import { useSyncExternalStore } from "react";
import { every, nowMs } from "../../lib/time.ts";

const stepMs = 20_000;
let current = nowMs();

/** The current time, updated every 20 s for texts such as "4 min ago". */
export function useNow(): number {
  return useSyncExternalStore(subscribe, () => current);
}

const listeners = new Set<() => void>();
let stop: (() => void) | undefined;

function subscribe(listener: () => void): () => void {
  if (listeners.size === 0) {
    current = nowMs();
    stop = every(stepMs, () => {
      current = nowMs();
      for (const one of listeners) one();
    });
  }
  listeners.add(listener);
  return () => {
    listeners.delete(listener);
    if (listeners.size === 0) stop?.();
  };
}
