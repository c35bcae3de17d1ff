import { create } from "zustand";
import { tryStorage } from "../../../lib/browser-storage.ts";
import { headlineOf } from "../model/headline.ts";
import { useAdmin } from "../use-admin.ts";

const useDismissedNow = create(() => false);

function storageKeyOf(clusterId: string): string {
  return `holdfast.checklist.${clusterId}`;
}

/**
 * Says where the overview shows the checklist. It takes the place of the chart until the cluster has files, and is then
 * one line above the chart. It is hidden during a failure, and after it has been dismissed in this browser.
 */
export function useChecklistPlace(): "chart" | "line" | undefined {
  const view = useAdmin();
  const { clusterId, files, chunks } = view.cluster;
  const isDismissed =
    useDismissedNow() || tryStorage(() => localStorage.getItem(storageKeyOf(clusterId))) === "dismissed";
  if (isDismissed || view.isStale) return undefined;
  const { tone, problem } = headlineOf(view, undefined);
  // A new cluster may well start on a disk that is nearly full.
  if (tone !== "ok" && problem?.kind !== "disk_filling") return undefined;
  return files.total === 0 && chunks.total === 0 ? "chart" : "line";
}

/** Hides the checklist of a cluster in this browser. */
export function dismissChecklist(clusterId: string): void {
  tryStorage(() => localStorage.setItem(storageKeyOf(clusterId), "dismissed"));
  useDismissedNow.setState(true);
}
