import { create } from "zustand";

/**
 * A counter that increases when the change feed reports the use of an app password, or may have missed such a report.
 */
export const useAppPasswordUses = create(() => ({ count: 0 }));
