import type { Machine } from "@holdfast/proto/machines/v1/machines";
import { create } from "zustand";
import { after } from "../../lib/time.ts";
import type { ClusterNode } from "./model/cluster.ts";
import type { Master } from "./model/masters.ts";

/** A change to the cluster's automatic repair or balancing. */
export type HousekeepingChange = "pauseBalance" | "resumeBalance" | "pauseRepair" | "resumeRepair" | "acceptLoss";

export type MachineChange = "addMaster" | "removeMaster" | "addGateway" | "removeGateway" | "remove";

/** An action and its subject. Its form opens either as a dialog or in a row of a machine's or node's page. */
export type AdminDialog =
  | { readonly kind: "machine"; readonly machine: Machine; readonly change: MachineChange }
  | {
      readonly kind: "drain" | "activate" | "maintenance" | "fail" | "replace" | "remove" | "label" | "drill";
      readonly node: ClusterNode;
    }
  | { readonly kind: "startLocal" | "stopLocal"; readonly node: ClusterNode; readonly processName: string }
  | { readonly kind: "housekeeping"; readonly change: HousekeepingChange }
  | { readonly kind: "scrub"; readonly nodes: readonly ClusterNode[] }
  | { readonly kind: "transfer"; readonly master: Master }
  | { readonly kind: "addNode" }
  | { readonly kind: "whatIf"; readonly nodeIds: readonly number[]; readonly zone: string };

interface AdminDialogState {
  readonly dialog: AdminDialog | undefined;
  /** The element that receives the focus when the dialog closes. */
  readonly returnTo: HTMLElement | undefined;
}

export const useAdminDialog = create<AdminDialogState>(() => ({ dialog: undefined, returnTo: undefined }));

export function openAdminDialog(dialog: AdminDialog, returnTo?: HTMLElement): void {
  useAdminDialog.setState({ dialog, returnTo });
}

/**
 * Opens a dialog from a menu with a delay. Otherwise the click that follows the choice would count as a click outside
 * the dialog and close it.
 */
export function openAdminDialogFromMenu(dialog: AdminDialog, returnTo: HTMLElement): void {
  after(0, () => openAdminDialog(dialog, returnTo));
}

export function closeAdminDialog(): void {
  useAdminDialog.setState({ dialog: undefined });
}
