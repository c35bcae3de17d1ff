import { errorMessageOf } from "@holdfast/base";
import type { LoadPolicy } from "hls.js";
import { useLayoutEffect, useState, type RefObject } from "react";
import { t } from "../../../../lib/i18n.ts";
import { fetchFromGateway } from "../documents/fetch-from-gateway.ts";

/** A gateway answers 429 if a conversion takes over 30 seconds, and finishes it for the next request. */
const retry = { maxNumRetry: 8, retryDelayMs: 500, maxRetryDelayMs: 5000 };
const loadPolicy: LoadPolicy = {
  default: {
    maxTimeToFirstByteMs: 70_000,
    maxLoadTimeMs: 180_000,
    timeoutRetry: retry,
    errorRetry: {
      ...retry,
      shouldRetry: (...[, count, , response, isRetried]) =>
        isRetried || (response?.code === 429 && count < retry.maxNumRetry),
    },
  },
};

/**
 * Plays the HLS playlist at `url`, whose segments the gateway converts on demand. It does nothing while `url` is
 * undefined. `failure` is a message for the user if the conversion has failed, and the element has then been released.
 * `isPreparing` is set while the video waits for the gateway, at its start or later.
 */
export function useConvertedVideo(
  video: RefObject<HTMLVideoElement | null>,
  url: string | undefined,
): { readonly failure: string | undefined; readonly isPreparing: boolean } {
  const [failure, setFailure] = useState<string>();
  const [hasFrames, setHasFrames] = useState(false);
  // This is a layout effect, so that the player has released the element before `useSource` gives it another source.
  useLayoutEffect(() => {
    const element = video.current;
    if (url === undefined || element === null) return undefined;
    const stop = new AbortController();
    // The metadata arrives with the first segment. An iPhone that forbids autoplay reports nothing after that.
    const events = { emptied: false, waiting: false, loadedmetadata: true, canplay: true, playing: true };
    for (const [type, isReady] of Object.entries(events))
      element.addEventListener(type, () => setHasFrames(isReady), { signal: stop.signal });
    void playUntilFailure(element, url, stop.signal)
      .then((failedUrl) => explain(failedUrl, stop.signal))
      .catch(errorMessageOf)
      .then((message) => {
        if (stop.signal.aborted) return;
        stop.abort();
        setFailure(message);
      });
    return () => stop.abort();
  }, [video, url]);
  return { failure, isPreparing: url !== undefined && failure === undefined && !hasFrames };
}

/** Resolves with the URL that could not be played. */
async function playUntilFailure(element: HTMLVideoElement, url: string, signal: AbortSignal): Promise<string> {
  const { default: Hls } = await import("hls.js/light");
  signal.throwIfAborted();
  const { promise, resolve } = Promise.withResolvers<string>();
  if (!Hls.isSupported()) {
    // iPhones before iOS 17.1 have no Media Source Extensions, but play HLS themselves.
    element.addEventListener("error", () => resolve(url), { signal });
    element.src = url;
    return promise;
  }
  const player = new Hls({
    // It takes a second to notice that the original has no sound, so that second is played again.
    startPosition: element.currentTime > 3 ? element.currentTime : 0,
    // The server converts only what will be watched soon.
    maxMaxBufferLength: 30,
    backBufferLength: 60,
    manifestLoadPolicy: loadPolicy,
    fragLoadPolicy: loadPolicy,
  });
  signal.addEventListener("abort", () => player.destroy());
  player.on(Hls.Events.ERROR, (_event, { fatal, frag }) => fatal && resolve(frag?.url ?? url));
  player.loadSource(url);
  player.attachMedia(element);
  return promise;
}

/** Repeats a failed request, because the player does not pass on the gateway's message. */
async function explain(url: string, signal: AbortSignal): Promise<string> {
  const answer = await fetchFromGateway(url, { signal });
  const isJson = answer.headers.get("content-type")?.includes("json") === true;
  return isJson
    ? ((await answer.json()) as { message: string }).message
    : t("Download the video and play it in another app.");
}
