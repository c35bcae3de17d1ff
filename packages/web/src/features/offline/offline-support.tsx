import { ignoreHoldfastError } from "@holdfast/base";
import { useNavigate, useRouterState } from "@tanstack/react-router";
import { useEffect } from "react";
import { tryStorage } from "../../lib/browser-storage.ts";
import { t } from "../../lib/i18n.ts";
import { reportSignedOut } from "../../lib/rpc.ts";
import { after, delay } from "../../lib/time.ts";
import { isOffline, useChrome } from "../../ui/chrome-store.ts";
import { useWindowEvent } from "../../ui/hooks/use-window-event.ts";
import { closeToast, showToast } from "../../ui/toast-store.ts";
import { sessionKey, signOutKey } from "../auth/session-keys.ts";
import { askWhoIsSignedIn, isSignOutPending, useSession, type SignedIn } from "../auth/session.ts";
import { cancelUploads } from "../auth/sign-out.ts";
import { useOffline } from "./offline-store.ts";
import { offerReceivedFiles } from "./received-files.tsx";
import { registerWorker } from "./register-worker.ts";
import { checkPolicy, keepUpToDate } from "./update-kept-files.ts";

const confirmEveryMs = 3000;
const noticeAfterMs = 2000;
const installAttemptsMax = 3;
const installRetryMs = 5000;

/** Does the background work for offline use while a user is signed in. It shows only toasts and dialogs. */
export function OfflineSupport(): null {
  const signedIn = useSession((state) => state.signedIn);
  const isLost = useChrome((chrome) => chrome.connection === "lost");
  const hasFiles = useOffline(({ chosenIds }) => chosenIds.length > 0);
  const isFull = useOffline((state) => state.isFull);
  useEffect(() => void offerReceivedFiles(), []);
  useEffect(() => {
    const stop = new AbortController();
    if (signedIn !== undefined) void start(signedIn, stop.signal);
    return () => stop.abort();
  }, [signedIn]);
  // Without a connection, only this event tells a tab that the user has signed out in another one.
  useWindowEvent("storage", ({ key, newValue }) => {
    if (key === signOutKey && newValue !== null) void cancelUploads().then(() => isOffline() && reportSignedOut());
    // Somebody else has signed in, and this tab's requests would now be made in their name.
    if (key === sessionKey && newValue === null && !isSignOutPending())
      void cancelUploads().then(() => location.reload());
  });
  useNotice(isLost && hasFiles ? t("You are offline") : undefined);
  useNotice(isFull ? t("Some files are not available offline, because this device has too little space") : undefined);
  return null;
}

async function start(signedIn: SignedIn, signal: AbortSignal): Promise<void> {
  if (signedIn.isUnconfirmed) return void Promise.all([keepUpToDate(signal), confirmSession(signal)]);
  if (isSignOutPending()) return;
  tryStorage(() => localStorage.setItem(sessionKey, JSON.stringify(signedIn)));
  // The first installation takes a while, and the user can already choose files.
  const checking = signedIn.isGuest ? undefined : checkPolicy(signal).catch(ignoreHoldfastError);
  const [hasWorker] = await Promise.all([installWorker(signal), checking]);
  if (!hasWorker) useOffline.setState({ isAllowed: false });
  else if (!signedIn.isGuest && !signal.aborted) await keepUpToDate(signal);
}

/** One failed request ends an installation, for example when a phone changes its network, so it is tried again. */
async function installWorker(signal: AbortSignal): Promise<boolean> {
  for (let attempt = 1; !(await registerWorker()); attempt++) {
    if (attempt === installAttemptsMax || signal.aborted) return false;
    await delay(installRetryMs, signal);
  }
  return true;
}

/** Asks until the server answers. If the session has ended, the change feed reports it. */
async function confirmSession(signal: AbortSignal): Promise<void> {
  await delay(confirmEveryMs, signal);
  while (!signal.aborted && !(await askWhoIsSignedIn().catch(ignoreHoldfastError))) await delay(confirmEveryMs, signal);
}

/** Shows a toast that leads to the offline files, for as long as `text` is set and the user is on another page. */
function useNotice(text: string | undefined): void {
  const navigate = useNavigate();
  const isThere = useRouterState({ select: ({ location }) => location.pathname === "/offline" });
  useEffect(() => {
    if (text === undefined || isThere) return undefined;
    const action = { label: t("Show offline files"), onSelect: () => void navigate({ to: "/offline" }) };
    let toastId = 0;
    const cancel = after(noticeAfterMs, () => (toastId = showToast(text, { isBusy: true, isLasting: true, action })));
    return () => {
      cancel();
      closeToast(toastId);
    };
  }, [text, isThere, navigate]);
}
