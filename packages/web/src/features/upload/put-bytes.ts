import { errorFromHttp, HoldfastError } from "@holdfast/base";
import { pageMark } from "../../lib/base-path.ts";
import { t } from "../../lib/i18n.ts";
import { after } from "../../lib/time.ts";

const silenceMaxMs = 30_000;

/**
 * Sends a request with progress, and returns the response's body. Fails with `HoldfastError`: `unavailable` if the connection breaks or is silent
 * for 30 s, `cancelled` if the signal aborts.
 */
export function putBytes(
  url: string,
  body: BufferSource,
  options: {
    readonly method?: "POST";
    readonly headers: Readonly<Record<string, string>>;
    readonly signal: AbortSignal;
    readonly onProgress: (bytes: number) => void;
  },
): Promise<ArrayBuffer> {
  return new Promise((resolve, reject) => {
    if (options.signal.aborted) return reject(cancelled());
    const request = new XMLHttpRequest();
    let cancelSilence = after(silenceMaxMs, () => request.abort());
    const restartSilenceTimer = () => {
      cancelSilence();
      cancelSilence = after(silenceMaxMs, () => request.abort());
    };
    const abort = () => request.abort();
    options.signal.addEventListener("abort", abort, { once: true });
    request.upload.onprogress = (event) => {
      restartSilenceTimer();
      options.onProgress(event.loaded);
    };
    request.onloadend = () => {
      cancelSilence();
      options.signal.removeEventListener("abort", abort);
      const answer = (request.response as ArrayBuffer | null) ?? new ArrayBuffer(0);
      if (request.status >= 200 && request.status < 300) resolve(answer);
      else if (options.signal.aborted) reject(cancelled());
      else reject(errorFromHttp(request.status, new TextDecoder().decode(answer)));
    };
    request.open(options.method ?? "PUT", url);
    request.responseType = "arraybuffer";
    request.setRequestHeader(...pageMark);
    for (const [name, value] of Object.entries(options.headers)) request.setRequestHeader(name, value);
    request.send(body);
  });
}

function cancelled(): HoldfastError {
  return new HoldfastError("cancelled", t("The upload was cancelled."));
}
