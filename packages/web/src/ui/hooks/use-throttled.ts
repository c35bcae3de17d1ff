import { useEffect, useRef, useState } from "react";
import { after } from "../../lib/time.ts";

/**
 * Returns a copy of `value` that is updated at most once per `everyMs`. If `everyMs` is 0, it is updated immediately.
 */
export function useThrottled<Value>(value: Value, everyMs: number): Value {
  const [shown, setShown] = useState(value);
  const latest = useRef(value);
  latest.current = value;
  const isBehind = shown !== value;
  useEffect(() => (isBehind ? after(everyMs, () => setShown(latest.current)) : undefined), [isBehind, shown, everyMs]);
  return everyMs === 0 ? value : shown;
}
