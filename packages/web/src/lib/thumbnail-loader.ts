import { after, delay, nowMs } from "./time.ts";

/** Whether a thumbnail is still loading ("waiting"), can be shown ("ready") or is unavailable ("none"). */
export type ThumbnailState = "waiting" | "ready" | "none";

interface ThumbnailRequest {
  readonly url: string;
  readonly batch: number;
  readonly listeners: Set<(state: ThumbnailState) => void>;
  attempts: number;
}

/**
 * The maximum number of thumbnails that load at a time. Browsers limit HTTP/1.1 to six connections per host, and other
 * requests need some of those connections.
 */
const loadingMax = 3;
const attemptsMax = 6;
/**
 * Requests that arrive within this interval form a batch. The newest batch is loaded first. Within a batch, thumbnails
 * are loaded in request order.
 */
const sameBatchMs = 100;
const defaultRetrySeconds = 2;
const unreachableRetryMs = 5000;
const outcomes = new Map<string, "ready" | "none">();
const requests = new Map<string, ThumbnailRequest>();
/** The URLs that are being loaded or that wait for a retry. */
const inFlight = new Set<string>();
let loading = 0;

/** Returns the state without loading the thumbnail. */
export function thumbnailState(url: string): ThumbnailState {
  return outcomes.get(url) ?? "waiting";
}

/**
 * Loads a thumbnail. The most recent requests are served first. Returns a function that cancels the request, so that
 * thumbnails are not loaded for rows that the user only scrolled past.
 */
export function wantThumbnail(url: string, onState: (state: ThumbnailState) => void): () => void {
  const known = outcomes.get(url);
  if (known !== undefined) {
    onState(known);
    return () => undefined;
  }
  const batch = Math.floor(nowMs() / sameBatchMs);
  const request = requests.get(url) ?? { url, batch, listeners: new Set(), attempts: 0 };
  request.listeners.add(onState);
  requests.set(url, request);
  after(0, startLoads);
  return () => {
    request.listeners.delete(onState);
    if (request.listeners.size === 0) requests.delete(url);
  };
}

function startLoads(): void {
  while (loading < loadingMax) {
    let next: ThumbnailRequest | undefined;
    for (const request of requests.values())
      if (!inFlight.has(request.url) && (next === undefined || request.batch > next.batch)) next = request;
    if (next === undefined) return;
    void load(next);
  }
}

async function load(request: ThumbnailRequest): Promise<void> {
  const { url } = request;
  inFlight.add(url);
  loading += 1;
  const outcome = (await canShow(url)) ? "ready" : await diagnoseFailure(url);
  loading -= 1;
  request.attempts += 1;
  if (typeof outcome === "number" && request.attempts < attemptsMax) {
    void delay(outcome).then(() => {
      inFlight.delete(url);
      startLoads();
    });
  } else {
    const state = outcome === "ready" ? "ready" : "none";
    outcomes.set(url, state);
    inFlight.delete(url);
    const listeners = requests.get(url)?.listeners ?? [];
    requests.delete(url);
    for (const listener of listeners) listener(state);
  }
  startLoads();
}

async function canShow(url: string): Promise<boolean> {
  const image = new Image();
  image.src = url;
  try {
    await image.decode();
    return true;
  } catch {
    // The image could not be loaded or decoded.
    return false;
  }
}

/**
 * Fetches a thumbnail that failed to load, because an `<img>` does not reveal why. Returns its final state, or the
 * delay in milliseconds after which another attempt may succeed.
 */
async function diagnoseFailure(url: string): Promise<"ready" | "none" | number> {
  try {
    const { ok, status, headers } = await fetch(url);
    if (ok) return (await canShow(url)) ? "ready" : "none";
    if (status !== 429 && status < 500) return "none";
    return Math.max(1, Number(headers.get("Retry-After")) || defaultRetrySeconds) * 1000;
  } catch {
    // The gateway cannot be reached.
    return unreachableRetryMs;
  }
}
