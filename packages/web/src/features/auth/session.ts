import { safeInteger } from "@holdfast/base";
import type { Account } from "@holdfast/proto/drive/v1/drive";
import { create } from "zustand";
import { renewCacheKey, setClusterId } from "../../lib/addresses.ts";
import { sessions } from "../../lib/rpc.ts";

export interface SignedIn {
  readonly email: string;
  /** Can be empty. */
  readonly name: string;
  readonly isAdmin: boolean;
  readonly rootId: number;
  readonly partSizeBytes: number;
  readonly version: string;
}

interface SessionState {
  readonly signedIn: SignedIn | undefined;
  /** After signing out: where the browser can sign out from the person's provider, too; empty if there is none. */
  readonly providerAddress: string;
}

/** Undefined if nobody is signed in or the server was not asked yet. */
export const useSession = create<SessionState>(() => ({ signedIn: undefined, providerAddress: "" }));

let loading: Promise<SignedIn> | undefined;

/** Asks the server who is signed in and caches the answer. Errors: unauthenticated, unavailable. */
export async function loadSession(): Promise<SignedIn> {
  const known = useSession.getState().signedIn;
  return known ?? (loading ??= askWhoIsSignedIn().finally(() => (loading = undefined)));
}

async function askWhoIsSignedIn(): Promise<SignedIn> {
  const answer = await sessions.whoAmI({});
  setClusterId(answer.clusterId);
  const signedIn = fromAccount(answer.account, { partSizeBytes: answer.partSizeBytes, version: answer.version });
  useSession.setState({ signedIn });
  return signedIn;
}

/** Only changes this page, not the session on the server. */
export function forgetSession(): void {
  renewCacheKey();
  useSession.setState({ signedIn: undefined });
}

/** Gives the account another name. Errors: invalidArgument, unavailable. */
export async function changeName(name: string): Promise<void> {
  await sessions.changeName({ name });
  useSession.setState(({ signedIn }) => ({ signedIn: signedIn && { ...signedIn, name } }));
}

export async function signOut(): Promise<void> {
  const { providerAddress } = await sessions.signOut({});
  useSession.setState({ signedIn: undefined, providerAddress });
}

function fromAccount(
  account: Account | undefined,
  server: { readonly partSizeBytes: number; readonly version: string },
): SignedIn {
  return {
    email: account?.email ?? "",
    name: account?.name ?? "",
    isAdmin: account?.isAdmin ?? false,
    rootId: safeInteger(account?.rootEntryId ?? 0n),
    partSizeBytes: server.partSizeBytes === 0 ? 8_388_608 : server.partSizeBytes,
    version: server.version,
  };
}
