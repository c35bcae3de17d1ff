import { create } from "@bufbuild/protobuf";
import { HoldfastError, isHoldfastError, phrase, toHex, type Phrase } from "@holdfast/base";
import { GetAppPasswordRequestSchema } from "@holdfast/proto/master/v1/app_passwords";
import { GetSessionRequestSchema } from "@holdfast/proto/master/v1/sign_in";
import type { Caller } from "../fs/caller.ts";
import type { RequestScope } from "../fs/ports.ts";
import { requireCurrentPassword } from "./password-check.ts";
import { checkPermission, needsConfirmation, type Permission } from "./policy.ts";
import { isAssistantPassword, isTokenShaped, plainAppPassword, tokenSha256, tokenSha256Hex } from "./secrets/token.ts";
import { callerOf, callerOfApp, type SessionsDeps } from "./session-deps.ts";
import { sessionIdleMs } from "./session-lifetime.ts";

const signedOutMessage = phrase("You have been signed out. Sign in again.");

/** A session token or an app password, with the function that looks up its owner. */
interface Credential {
  /** The credential in the form that is hashed. */
  readonly secret: string;
  /** Returns undefined, or throws notFound, if the credential is not valid. */
  readonly findCaller: (deps: SessionsDeps, hash: Uint8Array, scope: RequestScope) => Promise<Caller | undefined>;
  readonly invalidMessage: Phrase;
}

/** The credential of a request, and the permission that it needs. */
export interface AccessRequest {
  /** A session's token or an app password. */
  readonly token: string | undefined;
  readonly permission: Exclude<Permission, "nobody">;
  /** Whether guests may send this request. The default is false. */
  readonly isOpenToGuests?: boolean;
  /** Whether the request is part of setting up a required second factor. The default is false. */
  readonly isOpenBeforeTwoFactor?: boolean;
  /** The client's address; undefined if a proxy hides it. */
  readonly ip: string | undefined;
  /** The user name that was sent with an app password. It is only used to report a failure. */
  readonly userName?: string;
}

/** Implements `Sessions.authorise`. */
export async function authorise(deps: SessionsDeps, request: AccessRequest, scope: RequestScope): Promise<Caller> {
  const { token, permission, ip } = request;
  const checkCaller = (caller: Caller) => checkPermission(permission, caller, deps.clock.wallMs());
  let caller = await authenticate(deps, token, scope, request.userName);
  if (permission !== "assistant" && isAssistantPassword(token ?? ""))
    throw new HoldfastError("denied", "This app password is for an assistant, and works only at /mcp.");
  if (caller.isGuest === true && request.isOpenToGuests !== true)
    throw new HoldfastError("denied", phrase("Guests can't do this. Nothing was changed."));
  if (caller.needsTwoFactor === true && request.isOpenBeforeTwoFactor !== true)
    throw new HoldfastError("denied", phrase("Set up two-factor authentication first. Reload the page to continue."));
  if (checkCaller(caller)?.kind === "passwordNeeded") {
    // The user may have confirmed their password at another gateway, so the cached session may be outdated.
    deps.cache.forget(caller.tokenSha256);
    caller = await authenticate(deps, token, scope);
  }
  deps.uses.note(caller, ip);
  const problem = checkCaller(caller);
  if (problem !== undefined) throw new HoldfastError(problem.kind, problem.message);
  if (needsConfirmation(permission)) await requireCurrentPassword(deps, caller, scope);
  return caller;
}

/** Implements `Sessions.authenticate`. */
export async function authenticate(
  deps: SessionsDeps,
  token: string | undefined,
  scope: RequestScope,
  userName = "",
): Promise<Caller> {
  if (token === undefined)
    throw new HoldfastError("unauthenticated", phrase("You are not signed in. Sign in to continue."));
  const refuse = (message: Phrase): never => {
    // A session's token is not a guess, and browsers keep sending it after the session has ended.
    if (!isTokenShaped(token)) deps.failedSignIns.noteByName("app_password", userName, scope);
    throw new HoldfastError("unauthenticated", message);
  };
  const { secret, findCaller, invalidMessage } = credentialOf(token) ?? refuse(signedOutMessage);
  const cached = deps.cache.get(tokenSha256Hex(secret));
  if (cached !== undefined) return cached;
  const hash = tokenSha256(secret);
  const caller = await refreshCaller(deps, hash, () => findCaller(deps, hash, scope));
  return caller ?? refuse(invalidMessage);
}

/** Implements `Sessions.findCaller`. */
export async function findCallerByHash(
  deps: SessionsDeps,
  { tokenSha256: hash, isApp }: { readonly tokenSha256: Uint8Array; readonly isApp: boolean },
  scope: RequestScope,
): Promise<Caller | undefined> {
  const findCaller = isApp ? findAppCaller : findSessionCaller;
  const caller = deps.cache.get(toHex(hash)) ?? (await refreshCaller(deps, hash, () => findCaller(deps, hash, scope)));
  return caller?.needsTwoFactor === true ? undefined : caller;
}

/**
 * Asks the masters who owns a credential that is not cached, and caches the result. If the masters are unreachable, a
 * stale cache entry is used instead. Returns undefined if the credential gives no access. Errors: unavailable.
 */
export async function refreshCaller(
  { cache, clock }: Pick<SessionsDeps, "cache" | "clock">,
  hash: Uint8Array,
  ask: () => Promise<Caller | undefined>,
): Promise<Caller | undefined> {
  if (cache.isGone(hash)) return undefined;
  const refuse = (): undefined => {
    // A stale entry would make the credential valid again during an outage.
    cache.forget(hash);
    return undefined;
  };
  const askedAtMs = clock.monotonicMs();
  try {
    const caller = await ask();
    if (caller === undefined || caller.expiresAtMs <= clock.wallMs()) return refuse();
    // A session that waits for its second factor is not cached, so every gateway notices at once when it has one.
    if (caller.needsTwoFactor === true) cache.forget(hash);
    else cache.put(caller, askedAtMs);
    return caller;
  } catch (thrown) {
    if (isHoldfastError(thrown, "notFound")) return refuse();
    const known = isHoldfastError(thrown, "unavailable", "deadline")
      ? cache.get(toHex(hash), { isOutage: true })
      : undefined;
    if (known === undefined) throw thrown;
    return known;
  }
}

function credentialOf(token: string): Credential | undefined {
  const appPassword = plainAppPassword(token);
  if (appPassword !== undefined) {
    return {
      secret: appPassword,
      findCaller: findAppCaller,
      invalidMessage: phrase(
        "This app password is incorrect, has expired or has been revoked. Create a new one in the web app, under Security.",
      ),
    };
  }
  if (!isTokenShaped(token)) return undefined;
  return { secret: token, findCaller: findSessionCaller, invalidMessage: signedOutMessage };
}

async function findSessionCaller(
  { masters, clock }: SessionsDeps,
  hash: Uint8Array,
  scope: RequestScope,
): Promise<Caller | undefined> {
  const request = create(GetSessionRequestSchema, { tokenSha256: hash });
  const { session, user } = await masters.queries.getSession(request, scope);
  if (session === undefined || user === undefined || user.isDisabled) return undefined;
  const absoluteMs = Number(session.expiresAtMs - session.startedAtMs);
  return callerOf(user, {
    tokenSha256: hash,
    idleMs: sessionIdleMs({ isAdmin: user.isAdmin, channel: session.channel, absoluteMs }),
    expiresAtMs: Number(session.expiresAtMs),
    confirmedAtMs: clock.wallMs() - Number(session.confirmedAgeMs),
    lastUse: { atMs: Number(session.lastUsedAtMs), address: session.lastAddress },
    needsTwoFactor: session.needsTwoFactor,
  });
}

async function findAppCaller(
  { masters }: SessionsDeps,
  hash: Uint8Array,
  scope: RequestScope,
): Promise<Caller | undefined> {
  const request = create(GetAppPasswordRequestSchema, { tokenSha256: hash });
  const { appPassword, user } = await masters.queries.getAppPassword(request, scope);
  return appPassword === undefined || user === undefined ? undefined : callerOfApp(user, appPassword);
}
