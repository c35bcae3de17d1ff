import { useNavigate, useSearch } from "@tanstack/react-router";
import { useEffect, useState } from "react";
import { after } from "../../../lib/time.ts";

/** The choices in the address, and a function that changes some of them. */
export function useTimelineSearch() {
  const given = useSearch({ from: "/inside/admin/timeline" });
  const { q, kind, machine, node, at = 0 } = given;
  const search: typeof given = {
    ...given,
    q: textOf(q),
    kind: textOf(kind),
    machine: textOf(machine),
    node: textOf(node),
    at: Number.isInteger(at) && at > 0 && at < 2 ** 45 ? at : undefined,
  };
  const navigate = useNavigate();
  const change = (changes: Omit<typeof search, "preview">) =>
    navigate({ to: ".", search: (now) => ({ ...now, ...changes }), replace: true, resetScroll: false });
  return { search, change };
}

/** The router reads `?q=2026` as a number. */
function textOf(value: unknown): string | undefined {
  return typeof value === "string" || typeof value === "number" ? String(value).slice(0, 200) || undefined : undefined;
}

/** A value of the address that changes quickly. The address follows after a pause, because browsers limit its changes. */
export function useDraft<Value>(
  stored: Value,
  store: (value: Value) => Promise<void>,
): [Value, (value: Value) => void] {
  const [draft, setDraft] = useState<{ readonly value: Value }>();
  useEffect(() => {
    if (draft === undefined) return undefined;
    return after(250, () => void store(draft.value).then(() => setDraft((now) => (now === draft ? undefined : now))));
  }, [draft]);
  return [draft === undefined ? stored : draft.value, (value) => setDraft({ value })];
}
