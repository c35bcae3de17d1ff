import { create } from "zustand";

/** State of the header and the sidebar. */
export interface Chrome {
  readonly email: string;
  /** The person's name; can be empty. */
  readonly name: string;
  /** For example "0.1.0". */
  readonly version: string;
  readonly isDrawerOpen: boolean;
  /**
   * Whether the tab was opened at an Admin page that still waits for its first response. Other code loads after that.
   */
  readonly isAdminStarting: boolean;
  /** State of the change feed; "lost" is shown to the user. */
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

/** The drawer is the sidebar on narrow screens. */
export function setDrawerOpen(isDrawerOpen: boolean): void {
  useChrome.setState({ isDrawerOpen });
}
