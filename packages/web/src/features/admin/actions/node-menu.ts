import type { MenuItem } from "../../../ui/overlay-store.ts";
import { openAdminDialogFromMenu, type AdminDialog } from "../admin-store.ts";
import type { ClusterNode } from "../model/cluster.ts";
import type { AdminView } from "../use-admin.ts";
import { actionsOfNode } from "./actions.ts";

/** Returns a node's actions as menu items. Each item opens a dialog that shows the predicted effect. */
export function nodeMenu(view: AdminView, node: ClusterNode, anchor: HTMLElement): readonly MenuItem[] {
  const opening = (dialog: AdminDialog) => () => openAdminDialogFromMenu(dialog, anchor);
  return actionsOfNode(view, node).map(({ title, request }) => ({
    label: `${title}…`,
    isDangerous: request.kind === "fail" || request.kind === "remove",
    startsGroup: request.kind === "testFailure",
    onSelect: opening(request),
  }));
}
