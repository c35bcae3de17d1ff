/**
 * Remembers the extractions that were started in this browser until the user has seen their results. Their ids are
 * kept in `localStorage`, so they are shown again after a reload, and other page loads need no request.
 */
import { useMemo } from "react";
import { create } from "zustand";
import { tryStorage } from "../../../lib/browser-storage.ts";
import { useSession } from "../../auth/session.ts";

const watchedMax = 10;

/** The lists that this page has changed, by account. They also serve if the browser blocks storage. */
const useChanged = create<Readonly<Record<string, readonly number[]>>>(() => ({}));

const keyOf = (account: string): string => `extractions:${account}`;

function storedIds(account: string): readonly number[] | undefined {
  return tryStorage(() => (localStorage.getItem(keyOf(account))?.match(/\d+/g) ?? []).map(Number));
}

function change(update: (ids: readonly number[]) => readonly number[]): void {
  const account = useSession.getState().signedIn?.email;
  if (account === undefined) return;
  // Another tab may have changed the stored list.
  const stored = update(storedIds(account) ?? []).slice(-watchedMax);
  tryStorage(() =>
    stored.length === 0 ? localStorage.removeItem(keyOf(account)) : localStorage.setItem(keyOf(account), stored.join()),
  );
  useChanged.setState((changed) => ({ [account]: update(changed[account] ?? stored).slice(-watchedMax) }));
}

/** Shows an extraction until `unwatchExtraction` is called. */
export function watchExtraction(id: number): void {
  change((ids) => [...ids.filter((other) => other !== id), id]);
}

/** Stops showing an extraction. It continues on the server if it has not ended. */
export function unwatchExtraction(id: number): void {
  change((ids) => ids.filter((other) => other !== id));
}

/** Returns the ids of the account's watched extractions, oldest first. */
export function useWatchedExtractions(account: string | undefined): readonly number[] {
  const changed = useChanged((lists) => lists[account ?? ""]);
  return useMemo(() => changed ?? (account === undefined ? undefined : storedIds(account)) ?? [], [account, changed]);
}
