import { create } from "zustand";

/** State of the header and the sidebar. */
export interface Chrome {
  readonly email: string;
  /** The user's display name, which can be empty. */
  readonly name: string;
  /** The version of Holdfast, such as "0.1.0". */
  readonly version: string;
  readonly isDrawerOpen: boolean;
  /**
   * Whether the tab was opened at an Admin page that is still waiting for its first response. Less urgent code is
   * loaded after that response.
   */
  readonly isAdminStarting: boolean;
  /** The state of the connection to the change feed. The top bar shows a warning while it is "lost". */
  readonly connection: "connecting" | "live" | "lost";
}

export const useChrome = create<Chrome>(() => ({
  email: "",
  name: "",
  version: "",
  isDrawerOpen: false,
  isAdminStarting: false,
  connection: "connecting",
}));

/** Opens or closes the drawer, which replaces the sidebar on narrow screens. */
export function setDrawerOpen(isDrawerOpen: boolean): void {
  useChrome.setState({ isDrawerOpen });
}
