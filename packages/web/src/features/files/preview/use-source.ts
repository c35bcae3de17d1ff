import { useLayoutEffect, type RefObject } from "react";

/**
 * Gives a video or audio element its source once it is on the page. With a `src` attribute it would start loading while
 * React still holds it back behind a `Suspense` fallback (up to 300 ms), and React drops the events of that time, errors too.
 */
export function useSource(media: RefObject<HTMLMediaElement | null>, url: string | undefined): void {
  useLayoutEffect(() => {
    if (url !== undefined) media.current?.setAttribute("src", url);
  }, [media, url]);
}
