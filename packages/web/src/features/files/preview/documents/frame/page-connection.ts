/** The frame's side of the connection to the web app. It also handles keys, links and the theme for all formats. */
import { must } from "@holdfast/base";
import tokens from "../../../../../ui/tokens.css?raw";
import {
  commandKeyOf,
  passedKeys,
  zoomKeys,
  type FrameMessage,
  type PageMessage,
  type PagePoint,
  type Problem,
  type Sought,
  type Start,
  type ZoomStep,
} from "../messages.ts";
import styles from "./frame.css?raw";
import { sendPrintedPage, type PrintablePage } from "./print-page.ts";

/**
 * The services that the web app provides to the frame. These methods never reject, because the web app removes the
 * frame if a request fails.
 */
export interface Page {
  readonly sizeBytes: number;
  readonly cellTemplate: Start["cellTemplate"];
  readonly locale: Start["locale"];
  readonly labels: Start["labels"];
  send(message: FrameMessage): void;
  /** Reads a range of the document. `endByte` is exclusive. */
  read(startByte: number, endByte: number): Promise<ArrayBuffer>;
  /** Loads a file from the frame's asset folder. */
  asset(name: string): Promise<ArrayBuffer>;
  askPassword(): Promise<string>;
}

/** Searches a rendered document, highlights the matches, and reports them to the web app in "found" messages. */
export interface Finder {
  find(sought: Sought): Promise<void>;
  /** Selects the next or the previous match. */
  step(direction: 1 | -1): void;
}

/** A rendered document. */
export interface Drawn {
  readonly scroller?: HTMLElement;
  readonly finder?: Finder;
  zoom?(step: ZoomStep): void;
  /** Scrolls to a page, or just far enough to show a point on it. */
  goTo?(page: number, point?: PagePoint): void;
  rotate?(): void;
  /** Shows or hides tracked changes and hidden sheets. */
  reveal?(isRevealed: boolean): void;
  printablePage?(page: number): Promise<PrintablePage>;
}

const linePx = 48;

/** Calls `draw` once the web app has connected. If `draw` throws, `problemOf` classifies the error for the web app. */
export function onStart(
  draw: (page: Page, container: HTMLDivElement) => Promise<Drawn>,
  problemOf: (thrown: unknown) => Problem,
): void {
  addEventListener("start", (event) => {
    const { data, ports } = event as MessageEvent<Start>;
    let drawn: Drawn | undefined;
    let onDrawn: ((result: Drawn) => void) | undefined;
    const ready = new Promise<Drawn>((resolve) => (onDrawn = resolve));
    const page = connect(must(ports[0], "the page sends a port"), data, ready);
    addStyles(tokens + styles);
    passLinks(page);
    addEventListener("keydown", (pressed) => onKey(pressed, page, drawn));
    draw(page, must(document.querySelector<HTMLDivElement>("#document"), "frame.html has it")).then(
      (result) => {
        drawn = result;
        drawn.scroller?.setAttribute("tabindex", "0");
        onDrawn?.(drawn);
      },
      (thrown: unknown) => {
        // oxlint-disable-next-line no-console -- The library's error is not reported anywhere else.
        console.warn(thrown);
        page.send({ kind: "failed", problem: problemOf(thrown) });
      },
    );
  });
}

/** Adds a style sheet to the frame. */
export function addStyles(css: string): void {
  document.head.append(Object.assign(document.createElement("style"), { textContent: css }));
}

/** Loads a script from the frame's asset folder, and returns an object URL for it. */
export async function scriptUrl(page: Page, name: string): Promise<string> {
  return URL.createObjectURL(new Blob([await page.asset(name)], { type: "text/javascript" }));
}

function connect(port: MessagePort, { sizeBytes, cellTemplate, locale, labels }: Start, drawn: Promise<Drawn>): Page {
  const waiting = new Map<number, (bytes: ArrayBuffer) => void>();
  let lastId = 0;
  let onPassword: ((password: string) => void) | undefined;
  const send = (message: FrameMessage) => port.postMessage(message);
  const ask = (request: (id: number) => FrameMessage) =>
    new Promise<ArrayBuffer>((resolve) => {
      lastId += 1;
      waiting.set(lastId, resolve);
      send(request(lastId));
    });
  port.addEventListener("message", ({ data }: MessageEvent<PageMessage>) => {
    switch (data.kind) {
      case "bytes":
        waiting.get(data.id)?.(data.bytes);
        return void waiting.delete(data.id);
      case "password":
        return onPassword?.(data.password);
      case "theme":
        return document.documentElement.setAttribute("data-theme", data.theme);
      case "zoom":
        return void drawn.then((ready) => ready.zoom?.(data.step));
      case "goTo":
        return void drawn.then((ready) => ready.goTo?.(data.page, data.point));
      case "rotate":
        return void drawn.then((ready) => ready.rotate?.());
      case "reveal":
        return void drawn.then((ready) => ready.reveal?.(data.isRevealed));
      case "print":
        return void drawn.then((ready) => sendPrintedPage(send, data.page, ready.printablePage?.(data.page)));
      case "scroll":
        return void drawn.then(({ scroller }) => scroller && scroll(scroller, data.key));
      case "find":
        return void drawn.then(({ finder }) => finder?.find(data));
      case "findNext":
        return void drawn.then(({ finder }) => finder?.step(data.direction));
    }
  });
  port.start();
  return {
    sizeBytes,
    cellTemplate,
    locale,
    labels,
    send,
    read: (startByte, endByte) => ask((id) => ({ kind: "read", id, startByte, endByte })),
    asset: (name) => ask((id) => ({ kind: "asset", id, name })),
    askPassword: () =>
      new Promise((resolve) => {
        onPassword = resolve;
        send({ kind: "needsPassword" });
      }),
  };
}

/** Scrolls the document for a key that was pressed while the focus was outside the frame. */
function scroll(scroller: HTMLElement, key: string): void {
  const screenPx = scroller.clientHeight - linePx;
  const distancesPx: Record<string, number> = {
    ArrowDown: linePx,
    ArrowUp: -linePx,
    PageDown: screenPx,
    PageUp: -screenPx,
    End: scroller.scrollHeight,
    Home: -scroller.scrollHeight,
  };
  scroller.scrollBy(0, distancesPx[key] ?? 0);
}

function onKey(event: KeyboardEvent, page: Page, drawn: Drawn | undefined): void {
  const command = commandKeyOf(event);
  if (command !== undefined) {
    event.preventDefault();
    return page.send({ kind: "key", key: command });
  }
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
  const step = zoomKeys[event.key];
  if (step !== undefined) return drawn?.zoom?.(step);
  const isWide = drawn?.scroller !== undefined && drawn.scroller.scrollWidth > drawn.scroller.clientWidth + 1;
  const isNeededHere = event.key !== "Escape" && (isWide || event.shiftKey);
  if (passedKeys.includes(event.key) && !isNeededHere) page.send({ kind: "key", key: event.key });
}

/**
 * Forwards clicked links to the web app, which shows the URL and asks for confirmation. The sandbox does not allow the
 * frame to open links itself.
 */
function passLinks(page: Page): void {
  window.open = (url) => {
    page.send({ kind: "link", url: String(url) });
    return null;
  };
  addEventListener("click", (event) => {
    const url = event.target instanceof Element ? event.target.closest("a")?.getAttribute("href") : undefined;
    if (typeof url !== "string") return;
    event.preventDefault();
    page.send({ kind: "link", url });
  });
}

/** Runs a classic script in the frame. Rejects if it cannot be loaded. */
export function runScript(src: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const script = Object.assign(document.createElement("script"), { src });
    script.addEventListener("load", () => resolve());
    script.addEventListener("error", () => reject(new Error(`The script ${src} could not be loaded.`)));
    document.head.append(script);
  });
}
