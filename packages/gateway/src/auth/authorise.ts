import { HoldfastError } from "@holdfast/base";
import type { Caller } from "../fs/caller.ts";
import type { RequestScope } from "../fs/ports.ts";
import { authenticate } from "./authenticate.ts";
import { checkPermission, type Permission } from "./policy.ts";
import type { SessionsDeps } from "./session-deps.ts";

/** The credential of a request, and the permission that it needs. */
export interface AccessRequest {
  /** A session's token or an app password. */
  readonly token: string | undefined;
  readonly permission: Exclude<Permission, "nobody">;
  /** The client's address; undefined if a proxy hides it. */
  readonly ip: string | undefined;
}

/** Implements `Sessions.authorise`. */
export async function authorise(deps: SessionsDeps, request: AccessRequest, scope: RequestScope): Promise<Caller> {
  const { token, permission, ip } = request;
  const checkCaller = (caller: Caller) => checkPermission(permission, caller, deps.clock.wallMs());
  let caller = await authenticate(deps, token, scope);
  if (checkCaller(caller)?.kind === "passwordNeeded") {
    // The user may have confirmed their password at another gateway, so the cached session may be outdated.
    deps.cache.forget(caller.tokenSha256);
    caller = await authenticate(deps, token, scope);
  }
  deps.uses.note(caller, ip);
  const problem = checkCaller(caller);
  if (problem !== undefined) throw new HoldfastError(problem.kind, problem.message);
  return caller;
}
