import { useNavigate, useRouter, useSearch } from "@tanstack/react-router";
import { useCallback, useEffect, useState } from "react";
import { after } from "../../lib/time.ts";

/** The URL changes once scrolling has paused for this long. */
const pauseMs = 150;

/** Returns a parameter of the URL as text. The router reads `?date=2008` as a number. */
export function useParameter(name: "date" | "source" | "view" | "album"): string | undefined {
  const search: Readonly<Record<string, unknown>> = useSearch({ strict: false });
  const value = search[name];
  return typeof value === "string" || typeof value === "number" ? String(value) : undefined;
}

/**
 * Keeps the `date` in the URL equal to the one on the screen, unless the timeline is loading. Returns a function that
 * sets it immediately.
 */
export function useDateAddress(shownDate: string | undefined, isLoading: boolean): (date: string) => void {
  const navigate = useNavigate();
  const router = useRouter();
  const [path] = useState(router.latestLocation.pathname);
  const setDate = useCallback(
    (date: string | undefined) => {
      // A timeline stays on the screen while the next page loads.
      if (router.latestLocation.pathname !== path) return;
      // The router would put quotes around a year that is given as text.
      const search = (before: object): object => ({ ...before, date: Number(date) || date });
      void navigate({ to: ".", search, replace: true });
    },
    [navigate, router, path],
  );
  // Closing the viewer returns to a URL with an earlier date, which is corrected here too.
  const isOutdated = useParameter("date") !== shownDate && !isLoading;
  useEffect(
    () => (isOutdated ? after(pauseMs, () => setDate(shownDate)) : undefined),
    [isOutdated, shownDate, setDate],
  );
  return setDate;
}
