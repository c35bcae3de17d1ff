import { ignoringInstancesOf } from "@holdfast/base";
import { appPath } from "../../lib/base-path.ts";
import { workerScript } from "./model/worker-rules.ts";
import { readChosenIds } from "./offline-store.ts";

/** The folder of this script, such as "assets/de/". */
const assets = new URL(import.meta.url).pathname.slice(appPath.length).replace(/[^/]*$/, "");

/** The browser's service workers. There are none over plain HTTP, and in some private windows. */
export const { serviceWorker }: Partial<Navigator> = navigator;

/**
 * Registers the service worker, and waits until it has stored the app or failed to. Returns whether there is a worker.
 * Browsers have none over plain HTTP, and refuse one if they do not trust the certificate.
 */
export async function registerWorker(): Promise<boolean> {
  if (import.meta.env.DEV || serviceWorker === undefined) return false;
  const url = `${appPath}${workerScript}?assets=${assets}${readChosenIds().length > 0 ? "&viewers" : ""}`;
  const ignoreFailure = ignoringInstancesOf(TypeError, DOMException);
  const registration =
    (await serviceWorker.register(url).catch(ignoreFailure)) ??
    (await serviceWorker.getRegistration(appPath).catch(ignoreFailure));
  // The worker of an app at a shorter path does not count.
  if (registration?.scope !== location.origin + appPath) return false;
  const { installing } = registration;
  if (installing) await new Promise((resolve) => installing.addEventListener("statechange", resolve));
  if (serviceWorker.controller !== registration.active) registration.active?.postMessage("claim");
  return registration.active !== null || (installing !== null && installing.state !== "redundant");
}
