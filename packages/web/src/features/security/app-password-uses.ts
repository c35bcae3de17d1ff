import { create } from "zustand";

/** Counts up when the change feed says that an app password was used, or may have missed that. */
export const useAppPasswordUses = create(() => ({ count: 0 }));
