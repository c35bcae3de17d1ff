import { hash } from "node:crypto";
import type { Caller, CommandOptions, RequestScope } from "./ports.ts";

/** The options for a command on behalf of a user. The masters refuse what is outside the caller's folder. */
export function onBehalfOf(caller: Caller, scope: RequestScope): CommandOptions {
  const { folderId } = caller.access;
  const requestId = ownRequestId(caller, scope.requestId);
  return {
    ...scope,
    requestId,
    actor: `user:${caller.userId}`,
    withinFolderId: folderId,
    appPasswordId: restrictedId(caller),
  };
}

/** Identifies an app password that may not delete permanently, by the first six bytes of its hash. Never 0. */
function restrictedId({ access, tokenSha256 }: Caller): bigint | undefined {
  if (access.mayDeletePermanently) return undefined;
  return BigInt(tokenSha256.subarray(0, 6).reduce((id, byte) => id * 0x100 + byte, 0) + 1);
}

/**
 * The masters answer a known request id with its first outcome. Ids are no secrets, so each caller has their own: nobody
 * learns the outcome of somebody else's request.
 */
function ownRequestId({ userId, access }: Caller, requestId: string): string {
  return hash("sha256", `${userId}:${access.folderId}:${requestId}`).slice(0, 32);
}

/** The fields of a query that say who asks. The masters hide what is outside the caller's folder. */
export function seenBy(caller: Caller): { readonly userId: bigint; readonly withinFolderId: bigint } {
  return { userId: caller.userId, withinFolderId: caller.access.folderId };
}
