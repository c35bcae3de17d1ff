import { useEffect, useEffectEvent, type RefObject } from "react";

/**
 * Plays the MPEG transport stream at `url` in a video element by remuxing it to MP4 while it loads. Most browsers
 * support the codecs but not the container. The stream has no index, so the user can only seek within the loaded part.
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
    const fail = (...causes: readonly unknown[]) => {
      if (isStopped) return;
      // oxlint-disable-next-line no-console -- The cause is not reported anywhere else.
      console.warn(...causes);
      refuse();
    };
    const start = async () => {
      const { default: mpegts } = await import("mpegts.js");
      if (isStopped || video.current === null) return;
      mpegts.LoggingControl.enableAll = false;
      const source = { type: "mpegts", url: new URL(url, location.href).href };
      const player = mpegts.createPlayer(source, { autoCleanupSourceBuffer: true, lazyLoadMaxDuration: 40 });
      stop = () => player.destroy();
      player.on(mpegts.Events.ERROR, fail);
      player.attachMediaElement(video.current);
      dropUnsupportedAudio(player as unknown as PlayerInternals);
      player.load();
    };
    start().catch(fail);
    return () => {
      isStopped = true;
      stop?.();
    };
  }, [video, url]);
}

interface Segment {
  readonly type: "audio" | "video";
}

/** The private part of mpegts.js that passes the remuxed segments to the browser. */
interface PlayerInternals {
  readonly _player_engine: {
    readonly _mse_controller: {
      appendInitSegment(segment: Segment & Record<"container" | "codec", string>, isDeferred?: boolean): void;
      appendMediaSegment(segment: Segment): void;
    };
  };
}

/**
 * Drops the audio track if the browser cannot decode it. Camcorders record AC-3 audio, which most browsers do not
 * support. If the track were kept, the library would give up on the video too. The library's `hasAudio: false` option
 * does not help, because it works only for FLV.
 */
function dropUnsupportedAudio({ _player_engine: { _mse_controller: buffers } }: PlayerInternals): void {
  const [appendInit, appendMedia] = [buffers.appendInitSegment.bind(buffers), buffers.appendMediaSegment.bind(buffers)];
  let isAudioPlayable = true;
  buffers.appendInitSegment = (segment, isDeferred) => {
    const { type, container, codec } = segment;
    // For MP3, the library reports a container but no codec.
    const mediaType = codec === "" ? container : `${container}; codecs="${codec}"`;
    if (type === "audio") isAudioPlayable = new Audio().canPlayType(mediaType) !== "";
    if (type !== "audio" || isAudioPlayable) appendInit(segment, isDeferred);
  };
  buffers.appendMediaSegment = (segment) => {
    if (segment.type !== "audio" || isAudioPlayable) appendMedia(segment);
  };
}
