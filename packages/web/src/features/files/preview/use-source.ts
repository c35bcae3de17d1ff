import { useLayoutEffect, type RefObject } from "react";

/**
 * Sets the source of a video or audio element after it is mounted. With a `src` attribute, loading would start while a
 * `Suspense` fallback still hides the element (for up to 300 ms), and React drops all events during that time,
 * including errors.
 */
export function useSource(media: RefObject<HTMLMediaElement | null>, url: string | undefined): void {
  useLayoutEffect(() => {
    if (url !== undefined) media.current?.setAttribute("src", url);
  }, [media, url]);
}
