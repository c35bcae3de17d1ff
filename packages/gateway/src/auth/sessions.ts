import { create } from "@bufbuild/protobuf";
import { accountClient, equalBytes, HoldfastError, phrase, taskActors, toHex } from "@holdfast/base";
import {
  ForgetAttemptsSchema,
  ListSessionsRequestSchema,
  type AttemptKey,
  type Session,
} from "@holdfast/proto/master/v1/sign_in";
import { ListAccountHistoryRequestSchema, type AccountIncident } from "@holdfast/proto/master/v1/users";
import type { Caller } from "../fs/caller.ts";
import type { RequestScope } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { Requester } from "../fs/requester.ts";
import { reportSecurityChange } from "../messages/security-emails.ts";
import { findUser } from "./account-lookup.ts";
import { authenticate, authorise, findCallerByHash, type AccessRequest } from "./authenticate.ts";
import { requirePassword } from "./credentials.ts";
import { needsSetUp } from "./first-accounts.ts";
import { keysOf } from "./limits/attempts.ts";
import { isPasswordless, requireCurrentPassword, verifyPassword } from "./password-check.ts";
import type { SessionsDeps, StartedSession } from "./session-deps.ts";
import { setUp, signIn, type SetUpRequest, type SignInAttempt } from "./sign-in.ts";
import { continueSignIn, sendCode, type CodeProof, type CodeRequest, type TwoFactorChallenge } from "./two-factor.ts";

/** A session in its owner's list of sessions. */
export interface OwnSession {
  readonly sessionId: string;
  readonly session: Session;
  readonly isCurrent: boolean;
}

/** Signs users in and out, authenticates requests, and manages the caller's own sessions and password. */
export interface Sessions {
  /**
   * Starts a session, or begins two-factor authentication if the account requires it. Errors: unauthenticated (with the
   * same message and timing whether or not the account exists), tooBusy, unavailable.
   */
  signIn(attempt: SignInAttempt, scope: RequestScope): Promise<StartedSession | TwoFactorChallenge>;
  /**
   * Sends another code, and returns the number of milliseconds until the next code can be sent by the same method.
   * Throws `notFound` if the sign-in has expired, `precondition` if it is too early for another code, and `tooBusy` if
   * too many codes were sent. Other errors: invalidArgument, unavailable.
   */
  sendCode(request: CodeRequest, scope: RequestScope): Promise<number>;
  /**
   * Completes two-factor authentication with a code. Errors: unauthenticated (wrong code), precondition (a new code is
   * needed), notFound (the sign-in has expired), invalidArgument, tooBusy, unavailable.
   */
  continueSignIn(proof: CodeProof, scope: RequestScope): Promise<StartedSession>;
  /** Returns the owner of a token or an app password. Errors: unauthenticated, unavailable. */
  authenticate(token: string | undefined, scope: RequestScope): Promise<Caller>;
  /**
   * Returns the owner of a session or an app password that started background work, or undefined if that credential no
   * longer gives access. Never pass it a hash that a client has sent. Errors: unavailable.
   */
  findCaller(credential: Parameters<typeof findCallerByHash>[1], scope: RequestScope): Promise<Caller | undefined>;
  /**
   * Authenticates a request and checks that the caller has the required permission. Errors: unauthenticated, denied,
   * passwordNeeded, unavailable.
   */
  authorise(request: AccessRequest, scope: RequestScope): Promise<Caller>;
  /**
   * Refuses a session whose password has changed in the directory, without waiting for a synchronisation. `authorise`
   * does this for the permissions that need a recent password. Errors: unauthenticated, denied, unavailable.
   */
  requireCurrentPassword(caller: Caller, scope: RequestScope): Promise<void>;
  /** Ends the caller's current session. */
  signOut(caller: Caller, scope: RequestScope): Promise<void>;
  /** Creates the first account with the setup token and signs it in. Errors: denied, invalidArgument, tooBusy. */
  setUp(request: SetUpRequest, scope: RequestScope): Promise<StartedSession>;
  /** Whether there is no account yet. Errors: unavailable. */
  needsSetUp(scope: RequestScope): Promise<boolean>;
  /** Changes the caller's display name. An empty name removes it. Errors: invalidArgument. */
  changeName(caller: Caller, name: string, scope: RequestScope): Promise<void>;
  /** Lists the caller's sessions, newest first. */
  list(caller: Caller, scope: RequestScope): Promise<readonly OwnSession[]>;
  /** Ends one of the caller's sessions. Errors: notFound. */
  revoke(caller: Caller, sessionId: string, scope: RequestScope): Promise<void>;
  /** Signs out all of the caller's other sessions, and returns how many there were. */
  revokeOthers(caller: Caller, scope: RequestScope): Promise<number>;
  /**
   * Verifies the caller's password again, which allows sensitive changes for the next few minutes. Errors: denied
   * (wrong password), tooBusy.
   */
  confirm(caller: Caller, password: string, scope: RequestScope): Promise<void>;
  /** Lists the account's recent security events, newest first. */
  listHistory(caller: Caller, scope: RequestScope): Promise<readonly AccountIncident[]>;
  /**
   * Changes the password and ends all other sessions of the account. App passwords stay valid. Errors: denied (wrong
   * old password), invalidArgument, tooBusy.
   */
  changePassword(
    caller: Caller,
    change: { readonly oldPassword: string; readonly newPassword: string },
    scope: RequestScope,
  ): Promise<void>;
}

const sessionIdBytes = 8;

/** Implements `Sessions` with the masters' services. */
export function createSessions(deps: SessionsDeps): Sessions {
  const { masters, cache } = deps;
  /**
   * Whether any account is known to exist. Once true, it stays true, because the last administrator cannot be removed.
   */
  let hasAccounts = false;
  const list = async (caller: Caller, scope: RequestScope): Promise<readonly OwnSession[]> => {
    const request = create(ListSessionsRequestSchema, { userId: caller.userId });
    const answer = await masters.queries.listSessions(request, scope);
    return answer.sessions.map((session) => ({
      sessionId: toHex(session.tokenSha256.subarray(0, sessionIdBytes)),
      session,
      isCurrent: equalBytes(session.tokenSha256, caller.tokenSha256),
    }));
  };
  const end = async (caller: Caller, hash: Uint8Array, scope: RequestScope): Promise<void> => {
    await new Requester(masters, caller, scope).execute("endSession", { tokenSha256: hash });
    cache.drop(hash);
  };

  return {
    signIn: async (attempt, scope) => signIn(deps, attempt, scope),
    sendCode: async (request, scope) => sendCode(deps, request, scope),
    continueSignIn: async (proof, scope) => continueSignIn(deps, proof, scope),
    authenticate: async (token, scope) => authenticate(deps, token, scope),
    findCaller: async (credential, scope) => findCallerByHash(deps, credential, scope),
    authorise: async (request, scope) => authorise(deps, request, scope),
    requireCurrentPassword: async (caller, scope) => requireCurrentPassword(deps, caller, scope),
    signOut: async (caller, scope) => end(caller, caller.tokenSha256, scope),
    setUp: async (request, scope) => setUp(deps, request, scope),
    list,

    async needsSetUp({ signal }) {
      hasAccounts ||= !(await needsSetUp(masters, signal));
      if (hasAccounts) return false;
      // The default user may not have been created yet, so wait and ask again. Waiting before the first query would
      // delay the sign-in page during an outage.
      await deps.readiness.untilAccountsSeeded();
      hasAccounts ||= !(await needsSetUp(masters, signal));
      return !hasAccounts;
    },

    async changeName(caller, name, scope) {
      await new Requester(masters, caller, scope).execute("changeUser", { name });
      cache.forget(caller.tokenSha256);
    },

    async revoke(caller, sessionId, scope) {
      const found = (await list(caller, scope)).find((own) => own.sessionId === sessionId);
      if (found === undefined)
        throw new HoldfastError(
          "notFound",
          phrase("This session does not exist. It may already have been signed out."),
        );
      await end(caller, found.session.tokenSha256, scope);
      if (found.isCurrent) return;
      // The device may hold tokens of the office server. The user's other browsers automatically get new ones.
      for (const { session } of await list(caller, scope))
        if (session.channel === "office")
          await end(caller, session.tokenSha256, { ...scope, requestId: newRequestId(deps.random) });
    },

    async revokeOthers(caller, scope) {
      const others = (await list(caller, scope)).filter(({ isCurrent }) => !isCurrent);
      for (const { session } of others)
        await end(caller, session.tokenSha256, { ...scope, requestId: newRequestId(deps.random) });
      return others.length;
    },

    async confirm(caller, password, scope) {
      const successfulAttempts = await requireOwnPassword(deps, { caller, password }, scope);
      const { tokenSha256 } = caller;
      await new Requester(masters, caller, scope).execute("confirmSession", { tokenSha256, successfulAttempts });
      cache.forget(caller.tokenSha256);
    },

    async listHistory({ userId }, scope) {
      const request = create(ListAccountHistoryRequestSchema, { userId });
      return (await masters.queries.listAccountHistory(request, scope)).incidents;
    },

    changePassword: async (caller, change, scope) => changePassword(deps, { ...change, caller }, scope),
  };
}

/** Implements `Sessions.changePassword`. */
async function changePassword(
  deps: SessionsDeps,
  change: { readonly caller: Caller; readonly oldPassword: string; readonly newPassword: string },
  scope: RequestScope,
): Promise<void> {
  const { masters, cache } = deps;
  const { caller } = change;
  requirePassword(change.newPassword, caller);
  const keys = await requireOwnPassword(deps, { caller, password: change.oldPassword }, scope);
  await masters.execute(
    { case: "forgetAttempts", value: create(ForgetAttemptsSchema, { keys }) },
    { signal: scope.signal, requestId: newRequestId(deps.random), actor: taskActors.signIn },
  );
  const passwordHash = await deps.hasher.hash(change.newPassword, accountClient(caller.userId));
  const user = await findUser(masters, { userId: caller.userId }, scope);
  const keepTokenSha256 = caller.tokenSha256;
  await new Requester(masters, caller, scope).execute("changePassword", { passwordHash, keepTokenSha256 });
  // The change feed will report which sessions have ended. Clear the cache so that, until then, every session is
  // checked with the masters.
  cache.clear();
  reportSecurityChange(deps, user, "passwordChanged");
}

/**
 * Checks the password of a signed-in user. Returns the attempt counters to report as successful. Errors: denied,
 * tooBusy.
 */
async function requireOwnPassword(
  deps: SessionsDeps,
  { caller, password }: { readonly caller: Caller; readonly password: string },
  scope: RequestScope,
): Promise<AttemptKey[]> {
  // Attempts are counted per session, so that someone who finds an unattended browser cannot lock the owner out.
  const attempts = [{ kind: "device", value: toHex(caller.tokenSha256) }] as const;
  await deps.attempts.admit(attempts, scope.signal);
  const user = await findUser(deps.masters, { userId: caller.userId }, scope);
  if (user !== undefined && isPasswordless(user))
    throw new HoldfastError("denied", phrase("Your account has no password. Nothing was changed."));
  if (await verifyPassword(deps, { user, password, client: accountClient(caller.userId) }, scope))
    return keysOf(attempts);
  deps.failedSignIns.note("password", caller, scope);
  throw new HoldfastError("denied", phrase("Your current password is incorrect. Nothing was changed. Try again."));
}
