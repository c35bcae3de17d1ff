import { create } from "zustand";

/** State of the header and the sidebar. */
export interface Chrome {
  readonly email: string;
  /** The user's display name, which can be empty. */
  readonly name: string;
  /** The version of Holdfast, such as "0.1.0". */
  readonly version: string;
  /** The number of health problems that have had an alert but no all-clear. */
  readonly openProblemCount: number;
  readonly isDrawerOpen: boolean;
  /**
   * True if the tab was opened on an Admin page and that page is still waiting for its first server response. Less
   * urgent code is not loaded until the response has arrived.
   */
  readonly isAdminStarting: boolean;
  /** The state of the connection to the change feed. The top bar shows a warning while it is "lost". */
  readonly connection: "connecting" | "live" | "lost";
}

/** The store for the state of the header and the sidebar. */
export const useChrome = create<Chrome>(() => ({
  email: "",
  name: "",
  version: "",
  openProblemCount: 0,
  isDrawerOpen: false,
  isAdminStarting: false,
  connection: "connecting",
}));

/** Opens or closes the drawer, which replaces the sidebar on narrow screens. */
export function setDrawerOpen(isDrawerOpen: boolean): void {
  useChrome.setState({ isDrawerOpen });
}

/** Whether the device has no network, or the server cannot be reached. */
export function isOffline(): boolean {
  return !navigator.onLine || useChrome.getState().connection === "lost";
}
