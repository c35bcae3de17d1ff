import { existsSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { must } from "@holdfast/base";
import { chromium, type Browser, type BrowserContext, type Locator, type Page } from "playwright-core";

const candidates = [
  process.env["HOLDFAST_CHROMIUM"],
  "/usr/bin/chromium",
  "/usr/bin/chromium-browser",
  "/usr/bin/google-chrome",
];
/**
 * The path of a Chromium build that has no tabs or toolbars. It is faster than the full browser, which renders them
 * even in headless mode.
 */
const headlessShell = "/usr/bin/chromium-headless-shell";
const flags = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/**
 * Whether the browser's JavaScript optimiser is turned off. It is off in CI, where pages close too soon to
 * benefit from it, and on in soak runs and benchmarks.
 */
const isShortLived = process.env["VITEST"] !== undefined && process.env["SOAK_SEED"] === undefined;

/**
 * The Chromium features to disable because the tests do not use them. The full Chromium would otherwise load these
 * internal pages for every visitor, which takes two seconds.
 */
const unusedFeatures = ["WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "InitialWebUI", "PreloadTopChromeWebUI"];
/**
 * Chromium reads only the last `--disable-features` flag, so this list repeats the Playwright defaults that matter
 * here.
 */
const disturbingFeatures = [
  "AvoidUnnecessaryBeforeUnloadCheckSync",
  "DestroyProfileOnBrowserClose",
  "HttpsUpgrades",
  "HttpsFirstBalancedModeAutoEnable",
  "LensOverlay",
  "MediaRouter",
  "PaintHolding",
  "ThirdPartyStoragePartitioning",
  "AvoidCorsURLLoaderRestartOnRedirect",
  "OptimizationHints",
  "NetworkTimeServiceQuerying",
  "AimEnabled",
  "PreconnectToSearch",
];

/**
 * Delays the page's scripts and requests, so that a test that acts before the page is ready also fails on a fast
 * machine.
 */
const latencyMs = Number(process.env["HOLDFAST_TEST_LATENCY_MS"] ?? 0);

/** Path of Chromium; undefined if it is not installed. */
export function findChromium(): string | undefined {
  return candidates.find((path) => path !== undefined && path !== "" && existsSync(path));
}

/** Returns whether browser tests must be skipped, and prints the reason. */
export function mustSkipBrowser(suite: string): boolean {
  const isMissing = findChromium() === undefined;
  if (isMissing) process.stdout.write(`skipped: no browser (${suite}); install chromium or set HOLDFAST_CHROMIUM\n`);
  return isMissing;
}

export interface BrowserOptions {
  /** Host names that resolve to 127.0.0.1. Unlike localhost, they are not a secure context without HTTPS. */
  readonly localNames?: readonly string[];
  /** The port that receives all requests to `localNames`, whichever port their URL has. */
  readonly localPort?: number;
  /**
   * Starts the full browser, for features that the headless shell lacks: the PDF viewer and the rules for downloads and
   * passkeys.
   */
  readonly isWhole?: boolean;
  /** Keeps the JavaScript optimiser on. Deriving a key from a password takes many seconds without it. */
  readonly isOptimised?: boolean;
  /** The home folder, where Chromium looks for trusted certificate authorities. */
  readonly home?: string;
}

/** Starts a headless Chromium. */
export function launchBrowser(options: BrowserOptions = {}): Promise<Browser> {
  return chromium.launch(launchOptionsOf(options));
}

/**
 * Starts Chromium with a profile folder, so that what a page stores survives a restart of the browser. Other visitors
 * use private windows, in which IndexedDB keeps only a reference to a file instead of a copy.
 */
export async function launchProfile(
  folder: string,
  options: VisitorOptions & Pick<BrowserOptions, "isOptimised"> & { readonly hasServiceWorker?: boolean },
): Promise<BrowserContext> {
  const context = await chromium.launchPersistentContext(folder, {
    ...launchOptionsOf(options),
    ...settingsOf(options),
  });
  if (options.isTouch === true) await context.addInitScript(clickLikeIos);
  if (options.hasServiceWorker !== true) await context.addInitScript(removeServiceWorkers);
  return context;
}

/** Makes the browser look as it does over plain HTTP. A worker would store the whole app, and bypass `page.route`. */
function removeServiceWorkers(): void {
  Reflect.deleteProperty(Navigator.prototype, "serviceWorker");
}

function launchOptionsOf({ localNames = [], localPort, isWhole = false, isOptimised = false, home }: BrowserOptions) {
  const isShell = !isWhole && process.env["HOLDFAST_CHROMIUM"] === undefined && existsSync(headlessShell);
  const executablePath = isShell ? headlessShell : must(findChromium(), "there is a Chromium on this machine");
  const rules = localNames
    .map((name) => `MAP ${name} 127.0.0.1${localPort === undefined ? "" : `:${localPort}`}`)
    .join(",");
  const args = [...flags];
  if (isShortLived && !isOptimised) args.push("--js-flags=--max-opt=1 --no-flush-bytecode");
  if (rules !== "") args.push(`--host-resolver-rules=${rules}`);
  if (!isShell) args.push(`--disable-features=${[...unusedFeatures, ...disturbingFeatures].join()}`);
  return { executablePath, headless: true, args, ...(home === undefined ? {} : { env: { HOME: home } }) };
}

/** A browser tab for one test user. `problems` collects the page's errors, and tests expect it to be empty. */
export interface Visitor {
  readonly context: BrowserContext;
  readonly page: Page;
  readonly problems: string[];
  /**
   * Ends the visit and keeps the tab for the next visitor with the same options, which halves the cost of a short test.
   * Call this function while the server is still running. Cookies, storage, history, routes, listeners and other tabs
   * are cleared, but the HTTP cache and compiled scripts are kept. Init scripts, clocks and DevTools sessions also
   * survive, so a test that uses any of them must close `context` instead.
   */
  readonly leave: () => Promise<void>;
}

interface VisitorOptions {
  readonly url: string;
  readonly theme?: "light" | "dark";
  readonly width?: number;
  readonly height?: number;
  readonly context?: BrowserContext;
  readonly isTouch?: boolean;
  /** The browser's language. The default is "en-GB". */
  readonly locale?: string;
  /** The browser's time zone, such as "Asia/Tokyo". The default is that of this machine. */
  readonly timezoneId?: string;
  /** Enables animations. By default, the visitor prefers reduced motion, so that the browser renders fewer frames. */
  readonly hasMotion?: boolean;
}

type Settings = ReturnType<typeof settingsOf>;

/** The tabs that are free for reuse, each in its own browser context. */
const freeTabs = new Map<Page, Settings>();

/** Opens a page for a new visitor, or in a second tab of an existing one. */
export async function openVisitor(browser: Browser, options: VisitorOptions): Promise<Visitor> {
  const settings = settingsOf(options);
  const page = await (options.context?.newPage() ?? takeTab(browser, settings));
  if (latencyMs > 0) await slowDown(page);
  const problems: string[] = [];
  page.on("pageerror", (error) => problems.push(`page error: ${error.message}`));
  page.on("console", (message) => {
    if (message.type() === "error" && !message.text().includes("Failed to load resource"))
      problems.push(`console: ${message.text()}`);
  });
  let left: Promise<void> | undefined;
  const leave = () => (left ??= options.context === undefined ? freeTab(page, settings) : page.close());
  return { context: page.context(), page, problems, leave };
}

function settingsOf(options: VisitorOptions) {
  const { url, width = 1280, height = 800, theme = "light", isTouch = false, hasMotion, locale = "en-GB" } = options;
  return {
    baseURL: url,
    viewport: { width, height },
    locale,
    ...(options.timezoneId !== undefined && { timezoneId: options.timezoneId }),
    colorScheme: theme,
    reducedMotion: hasMotion === true ? "no-preference" : "reduce",
    hasTouch: isTouch,
    isMobile: isTouch,
    acceptDownloads: true,
    // The tests use self-signed certificates.
    ignoreHTTPSErrors: true,
  } as const;
}

async function takeTab(browser: Browser, settings: Settings): Promise<Page> {
  for (const [page, itsSettings] of freeTabs)
    if (page.isClosed()) freeTabs.delete(page);
    else if (page.context().browser() === browser && isDeepStrictEqual(settings, itsSettings)) {
      freeTabs.delete(page);
      return page;
    }
  const context = await browser.newContext(settings);
  if (settings.hasTouch) await context.addInitScript(clickLikeIos);
  await context.addInitScript(removeServiceWorkers);
  return context.newPage();
}

/** Makes every click claim to come from a mouse, as a tap does in iOS 18.2 and later (WebKit bug 282988). */
function clickLikeIos(): void {
  const asMouse = (event: Event) => Object.defineProperty(event, "pointerType", { value: "mouse" });
  addEventListener("click", asMouse, { capture: true });
}

async function freeTab(page: Page, settings: Settings): Promise<void> {
  const context = page.context();
  if (page.isClosed() || latencyMs > 0) return context.close();
  await Promise.all(context.pages().flatMap((other) => (other === page ? [] : other.close())));
  for (const event of ["console", "pageerror", "dialog", "download", "request", "response"]) {
    page.removeAllListeners(event);
    context.removeAllListeners(event);
  }
  await context.setOffline(false);
  // Load a document that has no scripts. about:blank is not suitable, because Chromium would then end the process that
  // holds the compiled scripts.
  await page.goto(`${settings.baseURL.replace(/\/$/, "")}/healthz`);
  const session = await context.newCDPSession(page);
  const { origin } = new URL(settings.baseURL);
  await Promise.all([
    page.unrouteAll({ behavior: "ignoreErrors" }),
    context.unrouteAll({ behavior: "ignoreErrors" }),
    context.clearCookies(),
    context.clearPermissions(),
    session.send("Storage.clearDataForOrigin", { origin, storageTypes: "indexeddb" }),
    session.send("Page.resetNavigationHistory"),
    page.evaluate("localStorage.clear(); sessionStorage.clear()"),
    page.setViewportSize(settings.viewport),
    page.emulateMedia({ colorScheme: settings.colorScheme, reducedMotion: settings.reducedMotion }),
    page.mouse.move(0, 0),
  ]);
  await session.detach();
  freeTabs.set(page, settings);
}

/**
 * Adds latency to the page. Animation frames are delayed too, because dialogs and menus take the focus during an
 * animation frame.
 */
async function slowDown(page: Page): Promise<void> {
  await page.route(/\/assets\/|\/holdfast\./, (route) => delay(latencyMs).then(() => route.fallback()));
  await page.addInitScript((delayMs) => {
    window.requestAnimationFrame = (callback) => window.setTimeout(() => callback(performance.now()), delayMs);
    window.cancelAnimationFrame = (id) => window.clearTimeout(id);
  }, latencyMs);
}

/**
 * Navigates within the web app, as a link does. `page.goto` would reload the app, which costs as much as ten clicks.
 * The old view stays until the new view has loaded, so wait for an element that only the new view has.
 */
export async function goWithin(page: Page, path: string): Promise<void> {
  // The router follows the history.
  await page.evaluate((to) => history.pushState({}, "", to), path);
}

/**
 * Waits until an element or one of its descendants has the focus. Call this function before sending key presses to the
 * element.
 */
export function untilFocused(locator: Locator): Promise<void> {
  return locator.and(locator.page().locator(":focus-within")).waitFor();
}

/** Signs in through the form and waits for the file list. Pass `url` if the web app is served under a path prefix. */
export async function signIn(
  page: Page,
  account: { readonly email: string; readonly password: string },
  url = "",
): Promise<void> {
  await page.goto(`${url.replace(/\/$/, "")}/signin`);
  await page.getByLabel("E-mail").fill(account.email);
  await page.getByLabel("Password", { exact: true }).fill(account.password);
  await page.getByRole("button", { name: "Sign in", exact: true }).click();
  await page.getByRole("grid").waitFor();
}

/** Signs a visitor in by setting a session cookie, for tests that are not about signing in. */
export async function signInByCookie(
  { context }: Pick<Visitor, "context">,
  account: { readonly email: string; readonly password: string },
): Promise<void> {
  const response = await context.request.post("/holdfast.drive.v1.SessionService/SignIn", { data: account });
  if (!response.ok()) throw new Error(`${account.email} cannot sign in: ${await response.text()}`);
}

/** The row of an entry in the current folder. */
export function rowOf(page: Page, name: string) {
  return page.locator(`[role=row][data-name=${JSON.stringify(name)}]`);
}

/** Simulates dropping files on the list. */
export async function dropFiles(
  page: Page,
  files: readonly { readonly name: string; readonly text: string }[],
): Promise<void> {
  const transfer = await page.evaluateHandle((list) => {
    const data = new DataTransfer();
    for (const file of list) data.items.add(new File([file.text], file.name));
    return data;
  }, files);
  await page.getByTestId("rows").dispatchEvent("dragover", { dataTransfer: transfer });
  await page.getByTestId("rows").dispatchEvent("drop", { dataTransfer: transfer });
}

/** Drops real local files and folders on the list, with the browser's own drag events. */
export async function dropPaths(page: Page, paths: readonly string[]): Promise<void> {
  const list = page.getByTestId("rows");
  // Wait until the folder is loaded; otherwise the drop target could be replaced during the drag.
  await list.getByRole("row").first().waitFor({ state: "attached" });
  const box = must(await list.boundingBox(), "the list is on screen");
  const session = await page.context().newCDPSession(page);
  const at = {
    x: box.x + box.width / 2,
    y: box.y + box.height / 2,
    data: { items: [], files: [...paths], dragOperationsMask: 1 },
  };
  for (const type of ["dragEnter", "dragOver", "drop"] as const)
    await session.send("Input.dispatchDragEvent", { type, ...at });
  await session.detach();
}
