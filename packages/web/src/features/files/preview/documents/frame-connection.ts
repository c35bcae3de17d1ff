/**
 * The web app's side of the connection to the sandboxed document frame. The frame has no network access, so the web app
 * fetches scripts and file content for it.
 */
import { errorFromHttp, secondMs } from "@holdfast/base";
import frameFolder from "virtual:frame-folder";
import { appPath } from "../../../../lib/base-path.ts";
import { locale, t } from "../../../../lib/i18n.ts";
import { every } from "../../../../lib/time.ts";
import { storedPath } from "../../../offline/model/worker-rules.ts";
import { fetchFromGateway } from "./fetch-from-gateway.ts";
import {
  isFrameMessage,
  type EditorLabels,
  type Format,
  type FrameMessage,
  type PageMessage,
  type Start,
} from "./messages.ts";

const folderUrl = new URL(frameFolder, import.meta.url).href;
export const frameUrl = `${folderUrl}frame.html`;
/**
 * The frame for offline copies. A frame with the attribute `sandbox` bypasses the service worker, so this one has none.
 * Only the worker serves this URL, and only with a header that isolates the frame in the same way.
 */
export const storedFrameUrl = appPath + storedPath + new URL(frameUrl).pathname.slice(appPath.length);

/** The maximum number of bytes that are read into memory at a time: a whole Office file, or one range of a PDF. */
const readBytesMax = 200_000_000;
/** For a PDF up to this size, fetching the whole file in one request is faster than making several range requests. */
const wholePdfBytesMax = 4_000_000;
/**
 * The time that the frame may take to show the first page. Downloads and waiting for a password are not counted, and
 * neither is the time in a hidden tab, where browsers draw nothing.
 */
const drawTimeoutMs = 45_000;

const labels: EditorLabels = {
  edit: t("Edit"),
  print: t("Print"),
  findAndReplace: t("Find and replace"),
  replaceWith: t("Replace with"),
  replace: t("Replace"),
  replaceAll: t("Replace all"),
  notReplaced: t("Some matches were not replaced, because they are protected, deleted or part of a field."),
  paste: t("To paste, hold Shift and right-click"),
};

/** The document to show: either a URL that supports range requests, or a file that is already in memory. */
export type DocumentSource = { readonly url: string; readonly sizeBytes: number } | Blob;

export type FrameEvent =
  | Exclude<FrameMessage, { readonly kind: "read" | "asset" }>
  | { readonly kind: "progress"; readonly fraction: number }
  | { readonly kind: "error"; readonly thrown: unknown };

interface Options {
  readonly format: Format;
  readonly source: DocumentSource;
  /** Aborts all requests and closes the connection. */
  readonly signal: AbortSignal;
  readonly onEvent: (event: FrameEvent) => void;
}

/**
 * Connects to a frame that is about to load `frameUrl`, and tells the frame to render a document. Returns a function
 * that sends messages to the frame.
 */
export function connectFrame(frame: HTMLIFrameElement, options: Options): (message: PageMessage) => void {
  const { format, signal, onEvent } = options;
  const { port1: port, port2: framePort } = new MessageChannel();
  const onError = (thrown: unknown) => void (signal.aborted || onEvent({ kind: "error", thrown }));
  let { source } = options;
  let isShown = false;
  let stopTimer = (): void => undefined;
  const restartTimer = () => {
    stopTimer();
    if (isShown || signal.aborted) return;
    let waitedMs = 0;
    stopTimer = every(secondMs, () => {
      if (document.hidden || (waitedMs += secondMs) < drawTimeoutMs) return;
      stopTimer();
      onEvent({ kind: "failed", problem: "tookTooLong" });
    });
  };
  const answer = async (id: number, loading: Promise<Blob>) => {
    stopTimer();
    const bytes = await (await loading).arrayBuffer();
    port.postMessage({ kind: "bytes", id, bytes } satisfies PageMessage, [bytes]);
    restartTimer();
  };
  port.addEventListener("message", ({ data }: MessageEvent<unknown>) => {
    if (!isFrameMessage(data)) return;
    if (data.kind === "asset") return void answer(data.id, fetchAsset(data.name, signal)).catch(onError);
    if (data.kind === "read") {
      if (data.endByte - data.startByte > readBytesMax) return onEvent({ kind: "failed", problem: "tooLarge" });
      return void answer(data.id, readRange(source, data, signal)).catch(onError);
    }
    isShown ||= data.kind === "shown" || data.kind === "editable";
    if (isShown || data.kind === "needsPassword") stopTimer();
    onEvent(data);
  });
  signal.addEventListener("abort", () => {
    stopTimer();
    port.close();
  });
  const start = async () => {
    const sizeBytes = source instanceof Blob ? source.size : source.sizeBytes;
    if (format !== "pdf" && sizeBytes > readBytesMax) return onEvent({ kind: "failed", problem: "tooLarge" });
    const loaded = new Promise((resolve) => frame.addEventListener("load", resolve, { once: true, signal }));
    const [script, ready] = await Promise.all([fetchAsset(`${format}.js`, signal), prepare(options), loaded]);
    source = ready;
    port.start();
    // The frame cannot load translations, so the page translates this message and passes it to the frame with the
    // placeholders intact.
    const cellTemplate = t("{text}, row {row}, column {column}", { text: "{text}", row: "{row}", column: "{column}" });
    // The target must be "*", because the frame has an opaque origin, which cannot be named.
    frame.contentWindow?.postMessage({ script, sizeBytes, cellTemplate, locale, labels } satisfies Start, "*", [
      framePort,
    ]);
    restartTimer();
  };
  start().catch(onError);
  return (message) => {
    if (message.kind === "password") restartTimer();
    port.postMessage(message);
  };
}

/** Downloads the whole file and reports the progress. A large PDF is skipped, because it is read in ranges. */
async function prepare({ format, source, signal, onEvent }: Options): Promise<DocumentSource> {
  if (source instanceof Blob || (format === "pdf" && source.sizeBytes > wholePdfBytesMax)) return source;
  let loadedBytes = 0;
  const counter = new TransformStream<Uint8Array, Uint8Array>({
    transform(part, output) {
      loadedBytes += part.length;
      onEvent({ kind: "progress", fraction: loadedBytes / source.sizeBytes });
      output.enqueue(part);
    },
  });
  const { body } = await fetchOk(source.url, { signal });
  return new Response(body?.pipeThrough(counter)).blob();
}

async function readRange(
  source: DocumentSource,
  { startByte, endByte }: { readonly startByte: number; readonly endByte: number },
  signal: AbortSignal,
): Promise<Blob> {
  if (source instanceof Blob) return source.slice(startByte, endByte);
  return (await fetchOk(source.url, { signal, headers: { Range: `bytes=${startByte}-${endByte - 1}` } })).blob();
}

/**
 * Loads a file from the frame's asset folder. If this browser needs the fallbacks, they are put in front of each script,
 * because the frame and its workers have their own globals. Errors: unavailable, notFound.
 */
export async function fetchAsset(name: string, signal: AbortSignal | null): Promise<Blob> {
  const load = async (url: string) => (await fetchOk(url, { signal })).blob();
  const fallbacks = document.querySelector<HTMLScriptElement>("script#fallbacks");
  if (fallbacks === null || !name.endsWith(".js")) return load(folderUrl + name);
  return new Blob(await Promise.all([load(fallbacks.src), load(folderUrl + name)]), { type: "text/javascript" });
}

async function fetchOk(url: string, init: RequestInit): Promise<Response> {
  const answer = await fetchFromGateway(url, init);
  if (!answer.ok) throw errorFromHttp(answer.status, await answer.text());
  return answer;
}
