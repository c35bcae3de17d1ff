import { useEffect, useState } from "react";
import { every, nowMs } from "../../lib/time.ts";

/** Counts down in whole seconds. Returns the remaining seconds, and a function that restarts the countdown. */
export function useSecondsLeft(initialMs: number): readonly [secondsLeft: number, restart: (ms: number) => void] {
  const [endsAtMs, setEndsAtMs] = useState(() => nowMs() + initialMs);
  const [seenAtMs, setSeenAtMs] = useState(nowMs);
  const secondsLeft = Math.max(0, Math.ceil((endsAtMs - seenAtMs) / 1000));
  const isOver = secondsLeft === 0;
  useEffect(() => (isOver ? undefined : every(250, () => setSeenAtMs(nowMs()))), [isOver]);
  const restart = (ms: number): void => {
    setSeenAtMs(nowMs());
    setEndsAtMs(nowMs() + ms);
  };
  return [secondsLeft, restart];
}
