import { useSyncExternalStore } from "react";

/** Whether the window is as narrow as a phone's. The style sheets use the same breakpoint. */
export function useIsNarrow(): boolean {
  return useMedia("(max-width: 639px)");
}

/** Returns whether a CSS media query matches, and renders again when that changes. */
export function useMedia(query: string): boolean {
  return useSyncExternalStore(
    (listener) => {
      const media = matchMedia(query);
      media.addEventListener("change", listener);
      return () => media.removeEventListener("change", listener);
    },
    () => matchMedia(query).matches,
  );
}
