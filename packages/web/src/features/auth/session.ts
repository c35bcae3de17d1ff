import { ignoreHoldfastError, isHoldfastError, parseObject, safeInteger } from "@holdfast/base";
import { create } from "zustand";
import { renewCacheKey, setClusterId } from "../../lib/addresses.ts";
import { tryStorage } from "../../lib/browser-storage.ts";
import { sessions } from "../../lib/rpc.ts";
import { defaultPartSizeBytes } from "../../lib/upload-port.ts";
import { sessionKey, signOutKey } from "./session-keys.ts";

export interface SignedIn {
  readonly email: string;
  /** The display name, which can be empty. */
  readonly name: string;
  readonly isAdmin: boolean;
  readonly isGuest: boolean;
  /** Whether the session gives no access until the user has set up two-factor authentication. */
  readonly needsTwoFactor: boolean;
  readonly rootId: number;
  readonly partSizeBytes: number;
  readonly version: string;
  readonly clusterId: string;
  /** Set if the app has started without the server, which has not confirmed the session since. */
  readonly isUnconfirmed?: true;
}

interface SessionState {
  readonly signedIn: SignedIn | undefined;
  /** The URL that also signs the user out of the identity provider. It is set after a single sign-on user signs out. */
  readonly providerSignOutUrl: string | undefined;
}

/** The current session. `signedIn` is undefined if nobody is signed in or the session has not been loaded yet. */
export const useSession = create<SessionState>(() => ({ signedIn: undefined, providerSignOutUrl: undefined }));

/** Whether a guest is signed in. This changes only with a new sign-in, after which every page is rendered again. */
export function isGuest(): boolean {
  return useSession.getState().signedIn?.isGuest === true;
}

/** Whether the page at a path applies to the signed-in account. Guests have only a few pages. */
export function appliesToAccount(path: string): boolean {
  return !isGuest() || /^\/(f|history|open|shared|photos|recent|starred|search|profile)(\/|$)/.test(path);
}

let loading: Promise<SignedIn> | undefined;

/** Asks the server who is signed in and caches the answer. Errors: unauthenticated, unavailable. */
export async function loadSession(): Promise<SignedIn> {
  const known = useSession.getState().signedIn;
  if (known !== undefined) return known;
  loading ??= askWhoIsSignedIn().finally(() => (loading = undefined));
  return loading;
}

/** Whether the service worker has served this page, because the server did not. */
export const isStoredPage = (): boolean => "stored" in document.documentElement.dataset;

/** Like `loadSession`, but always asks. Files that another session has stored are erased before it returns. */
export async function askWhoIsSignedIn(): Promise<SignedIn> {
  const options =
    isStoredPage() && !useSession.getState().signedIn && rememberedSession()?.email ? { timeoutMs: 2000 } : {};
  const {
    account,
    clusterId,
    partSizeBytes,
    version,
    needsTwoFactor = false,
  } = await sessions.whoAmI({}, options).catch(async (thrown: unknown) => {
    if (isHoldfastError(thrown, "unauthenticated")) await endRememberedSession();
    throw thrown;
  });
  setClusterId(clusterId);
  const signedIn: SignedIn = {
    email: account?.email ?? "",
    name: account?.name ?? "",
    isAdmin: account?.isAdmin ?? false,
    isGuest: account?.isGuest ?? false,
    needsTwoFactor,
    rootId: safeInteger(account?.rootEntryId ?? 0n),
    partSizeBytes: partSizeBytes === 0 ? defaultPartSizeBytes : partSizeBytes,
    version,
    clusterId,
  };
  const before = rememberedSession();
  if (before && (before.rootId !== signedIn.rootId || before.clusterId !== clusterId))
    await (await loadErasure()).eraseFiles();
  useSession.setState({ signedIn });
  return signedIn;
}

/** Discards the cached session. The session on the server is not affected. */
export function forgetSession(): void {
  renewCacheKey();
  useSession.setState({ signedIn: undefined });
}

/** Changes the user's display name. Errors: invalidArgument, unavailable. */
export async function changeName(name: string): Promise<void> {
  await sessions.changeName({ name });
  useSession.setState(({ signedIn }) => ({ signedIn: signedIn && { ...signedIn, name } }));
}

const loadErasure = () => import("../offline/erase-files.ts");

/** Returns the last session of this browser. If it has ended, only `rootId` and `clusterId` are set. */
function rememberedSession(): Partial<SignedIn> | undefined {
  return parseObject(tryStorage(() => localStorage.getItem(sessionKey)) ?? "");
}

/** Continues the last session of this browser without the server. Returns false if there is none. */
export function resumeOffline(): boolean {
  const remembered = rememberedSession();
  if (!remembered?.email) return false;
  useSession.setState({ signedIn: { ...(remembered as SignedIn), isUnconfirmed: true } });
  return true;
}

/**
 * Erases the kept files after the server has refused the session. Unsent files may exist nowhere else, and a session can
 * expire during a journey, so they wait for their owner to sign in again.
 */
export async function endRememberedSession(): Promise<void> {
  const { email, rootId, clusterId } = rememberedSession() ?? {};
  if (!email) return;
  await (await loadErasure()).eraseCache("files");
  if (rememberedSession()?.email === email)
    tryStorage(() => localStorage.setItem(sessionKey, JSON.stringify({ rootId, clusterId })));
}

/** Asks the server whether the remembered session has ended, and erases its kept files if so. */
export async function checkRememberedSession(): Promise<void> {
  if (rememberedSession()?.email === undefined) return;
  await sessions
    .whoAmI({})
    .catch((thrown: unknown) =>
      isHoldfastError(thrown, "unauthenticated") ? endRememberedSession() : ignoreHoldfastError(thrown),
    );
}

/** Whether the user has signed out, but the server has not ended the session yet. */
export function isSignOutPending(): boolean {
  return Boolean(tryStorage(() => localStorage.getItem(signOutKey)));
}
