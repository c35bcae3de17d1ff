import { create } from "zustand";

/**
 * A counter that increases when the change feed reports that an app password was used, or when such a report may have
 * been missed.
 */
export const useAppPasswordUses = create(() => ({ count: 0 }));
