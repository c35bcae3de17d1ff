import { commandNamesOf, must, type CommandNames } from "@holdfast/base";
import { createContext, use } from "react";
import type { Fleet } from "./model/fleet.ts";
import type { LocalNode } from "./model/local-nodes.ts";
import type { Snapshot } from "./model/snapshot.ts";

/** The data that all pages under `/admin` share. The layout keeps it up to date. */
export interface AdminView extends Snapshot {
  /** The cluster's tasks, drills, balancing status and join tokens. This is undefined until they have been loaded. */
  readonly fleet: Fleet | undefined;
  /** Undefined if the cluster was not started by `npm start`. */
  readonly localNodes: readonly LocalNode[] | undefined;
  /** True while the cluster is not responding. The view then shows its last known state, and offers no actions. */
  readonly isStale: boolean;
}

/** The context through which the layout provides the data for `useAdmin`. */
export const AdminContext = createContext<AdminView | undefined>(undefined);

/** Returns the state of the cluster on any page under `/admin`. The caller re-renders after every poll. */
export function useAdmin(): AdminView {
  return must(use(AdminContext), "admin pages are inside the admin layout");
}

/** Returns the commands that run Holdfast on the cluster's machines, judging by the leader's installation. */
export function useCommandNames(): CommandNames {
  const { machines } = useAdmin().overview;
  const { condition } = machines.find(({ masterRole }) => masterRole === "leader") ?? machines[0] ?? {};
  return commandNamesOf(condition?.isCheckout === true ? "checkout" : "release");
}
