import { create } from "zustand";

/** State of the header and the sidebar. */
export interface Chrome {
  readonly email: string;
  /** The person's name; can be empty. */
  readonly name: string;
  /** For example "0.1.0". */
  readonly version: string;
  readonly isDrawerOpen: boolean;
  /** The tab was opened at an Admin page, which waits for its first answer. Other code loads after that. */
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
