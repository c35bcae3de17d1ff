import { eventFilterLengthMax } from "@holdfast/base";
import { useNavigate, useSearch } from "@tanstack/react-router";
import { useEffect, useState } from "react";
import { after } from "../../../lib/time.ts";

/**
 * The latest accepted time, which is in the year 3084. There is a limit because `Date` cannot format arbitrarily large
 * times.
 */
const timeMsMax = 2 ** 45;
const draftDelayMs = 250;

/** Returns the timeline's validated URL parameters, and a function that changes some of them. */
export function useTimelineSearch() {
  const given = useSearch({ from: "/inside/admin/timeline" });
  const { q, kind, machine, node, at = 0 } = given;
  const search: typeof given = {
    ...given,
    q: textOf(q),
    kind: textOf(kind),
    machine: textOf(machine),
    node: textOf(node),
    at: Number.isInteger(at) && at > 0 && at < timeMsMax ? at : undefined,
  };
  const navigate = useNavigate();
  const change = (changes: Omit<typeof search, "preview">) =>
    navigate({ to: ".", search: (now) => ({ ...now, ...changes }), replace: true, resetScroll: false });
  return { search, change };
}

/**
 * Converts a URL parameter to text. This is necessary because the router parses a parameter such as `?q=2026` as a
 * number.
 */
function textOf(value: unknown): string | undefined {
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  return String(value).slice(0, eventFilterLengthMax) || undefined;
}

/**
 * Holds the value of a URL parameter that changes quickly. The URL is updated only once the value stops changing,
 * because browsers limit how often a page may change its URL.
 */
export function useDraft<Value>(
  stored: Value,
  store: (value: Value) => Promise<void>,
): [Value, (value: Value) => void] {
  const [draft, setDraft] = useState<{ readonly value: Value }>();
  useEffect(() => {
    if (draft === undefined) return undefined;
    return after(
      draftDelayMs,
      () => void store(draft.value).then(() => setDraft((now) => (now === draft ? undefined : now))),
    );
  }, [draft]);
  return [draft === undefined ? stored : draft.value, (value) => setDraft({ value })];
}
