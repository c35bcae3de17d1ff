import type { Machine } from "@holdfast/proto/machines/v1/machines";
import { create } from "zustand";
import { after } from "../../lib/time.ts";
import type { ClusterNode } from "./model/cluster.ts";
import type { Master } from "./model/masters.ts";

/** A change to the cluster's automatic repair or balancing. */
export type HousekeepingChange = "pauseBalance" | "resumeBalance" | "pauseRepair" | "resumeRepair" | "acceptLoss";

/** A change to a machine's roles, or the removal of the machine itself. */
export type MachineChange = "addMaster" | "removeMaster" | "addGateway" | "removeGateway" | "remove";

/** The values that a form for a storage class starts with. An empty class removes the class of a folder. */
export interface ClassRequest {
  readonly storageClass?: string;
  readonly isImmediate?: boolean;
}

/**
 * An action and what it applies to. The action's form opens either as a dialog, or inline on the page of a machine or
 * node.
 */
export type AdminDialog =
  | { readonly kind: "machine"; readonly machine: Machine; readonly change: MachineChange }
  | {
      readonly kind: "drain" | "activate" | "maintenance" | "fail" | "replace" | "remove" | "label";
      readonly node: ClusterNode;
    }
  | { readonly kind: "startLocal" | "stopLocal"; readonly node: ClusterNode; readonly processName: string }
  | { readonly kind: "housekeeping"; readonly change: HousekeepingChange }
  | { readonly kind: "scrub"; readonly nodes: readonly ClusterNode[] }
  | { readonly kind: "transfer"; readonly master: Master }
  | { readonly kind: "addNode" }
  | ({ readonly kind: "clusterClass" } & ClassRequest)
  | ({ readonly kind: "folderClass"; readonly entryId?: number } & ClassRequest)
  | { readonly kind: "conversion"; readonly isPaused: boolean }
  | { readonly kind: "testFailure"; readonly nodeIds: readonly number[]; readonly zone: string };

interface AdminDialogState {
  readonly dialog: AdminDialog | undefined;
  /** The element that receives the focus when the dialog closes. */
  readonly returnTo: HTMLElement | undefined;
}

/** The store that holds the open dialog of the Admin pages. */
export const useAdminDialog = create<AdminDialogState>(() => ({ dialog: undefined, returnTo: undefined }));

/** Opens a dialog. When the dialog closes, `returnTo` receives the focus. */
export function openAdminDialog(dialog: AdminDialog, returnTo?: HTMLElement): void {
  useAdminDialog.setState({ dialog, returnTo });
}

/**
 * Opens a dialog after the user has chosen a menu item. The dialog opens with a short delay, because the click on the
 * menu item would otherwise count as a click outside the dialog and close it.
 */
export function openAdminDialogFromMenu(dialog: AdminDialog, returnTo: HTMLElement): void {
  after(0, () => openAdminDialog(dialog, returnTo));
}

export function closeAdminDialog(): void {
  useAdminDialog.setState({ dialog: undefined });
}
