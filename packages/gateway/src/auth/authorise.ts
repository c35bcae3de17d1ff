import { HoldfastError } from "@holdfast/base";
import type { Caller, RequestScope } from "../fs/ports.ts";
import { authenticate } from "./authenticate.ts";
import { checkPermission, type Permission } from "./policy.ts";
import type { SessionsDeps } from "./session-deps.ts";

/** A request that somebody wants to make. */
export interface AccessRequest {
  /** A session's token or an app password. */
  readonly token: string | undefined;
  readonly permission: Exclude<Permission, "nobody">;
  /** The client's address; undefined if a proxy hides it. */
  readonly ip: string | undefined;
}

/** Implements `Sessions.authorise`. */
export async function authorise(parts: SessionsDeps, request: AccessRequest, scope: RequestScope): Promise<Caller> {
  const { token, permission, ip } = request;
  const faultOf = (caller: Caller) => checkPermission(permission, caller, parts.clock.wallMs());
  let caller = await authenticate(parts, token, scope);
  if (faultOf(caller)?.kind === "passwordNeeded") {
    // The password may have been given at another gateway.
    parts.cache.forget(caller.tokenSha256);
    caller = await authenticate(parts, token, scope);
  }
  parts.uses.note(caller, ip);
  const fault = faultOf(caller);
  if (fault !== undefined) throw new HoldfastError(fault.kind, fault.message);
  return caller;
}
