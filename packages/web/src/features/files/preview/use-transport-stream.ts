import { useEffect, useEffectEvent, type RefObject } from "react";

/**
 * Plays the MPEG transport stream at `url` in a video element, by repacking it as MP4 while it loads. Few browsers read
 * such a stream themselves, though they know its codecs. It has no index, so one can seek only as far as it is loaded.
 */
export function useTransportStream(
  video: RefObject<HTMLVideoElement | null>,
  url: string | undefined,
  onRefused: () => void,
): void {
  const refuse = useEffectEvent(onRefused);
  useEffect(() => {
    if (url === undefined) return undefined;
    let isStopped = false;
    let stop: (() => void) | undefined;
    const start = async () => {
      const { default: mpegts } = await import("mpegts.js");
      if (isStopped || video.current === null) return;
      mpegts.LoggingControl.enableAll = false;
      const source = { type: "mpegts", url: new URL(url, location.href).href };
      const player = mpegts.createPlayer(source, { autoCleanupSourceBuffer: true, lazyLoadMaxDuration: 40 });
      stop = () => player.destroy();
      player.on(mpegts.Events.ERROR, () => refuse());
      player.attachMediaElement(video.current);
      player.load();
    };
    start().catch(() => refuse());
    return () => {
      isStopped = true;
      stop?.();
    };
  }, [video, url]);
}
