import { create } from "@bufbuild/protobuf";
import type { HandlerContext, ServiceImpl } from "@connectrpc/connect";
import {
  BeginPasskeySignInResponseSchema,
  FinishPasskeySignInResponseSchema,
  GetSignInOptionsResponseSchema,
  AccountSchema,
  ListSessionsResponseSchema,
  SessionInfoSchema,
  SetUpResponseSchema,
  SignInResponseSchema,
  SignOutResponseSchema,
  WhoAmIResponseSchema,
  type Account,
  type SessionInfo,
  type SessionService,
} from "@holdfast/proto/drive/v1/drive";
import type { Gateway } from "../build-gateway.ts";
import { createAccountLinkMethods } from "./account-link-methods.ts";
import type { Caller } from "../drive/ports.ts";
import type { OwnSession } from "../auth/sessions.ts";
import type { StartedSession } from "../auth/sign-in.ts";
import { callerOf, factsOf, scopeOf } from "./request-facts.ts";

/** Handlers of `SessionService`. */
export function createSessionService(gateway: Gateway): ServiceImpl<typeof SessionService> {
  const { sessions, config } = gateway;
  return {
    ...createOtherWays(gateway),

    async signIn(request, context) {
      const { ip, client, deviceToken } = factsOf(context);
      const channel = request.channel === "cli" ? "cli" : "browser";
      const { email, password, keepSignedIn } = request;
      const answer = await sessions.signIn(
        { email, password, keepSignedIn, channel, ip, client, deviceToken },
        scopeOf(context),
      );
      if (!("ticket" in answer)) return signedIn(context, answer);
      const ways = answer.ways.map(({ kind, sentTo }) => ({ kind, sentTo }));
      return create(SignInResponseSchema, { secondStep: { ...answer, ways } });
    },

    ...createCodeMethods(gateway),

    async signOut(_request, context) {
      const caller = callerOf(context);
      // Signing out here must not fail because the provider is away.
      const providerAddress = await gateway.singleSignOn?.signOutAddress(caller, scopeOf(context)).catch(() => "");
      await sessions.signOut(caller, scopeOf(context));
      // The check of the caller has renewed the cookie, so remove that header first.
      context.responseHeader.delete("Set-Cookie");
      for (const cookie of factsOf(context).cookiesGone()) context.responseHeader.append("Set-Cookie", cookie);
      return create(SignOutResponseSchema, { providerAddress: providerAddress ?? "" });
    },

    async whoAmI(_request, context) {
      const caller = callerOf(context);
      return create(WhoAmIResponseSchema, {
        account: accountOf(caller),
        partSizeBytes: config.partSizeBytes,
        version: config.version,
      });
    },

    async setUp(request, context) {
      const { ip, client } = factsOf(context);
      const { token, email, password } = request;
      const started = await sessions.setUp({ token, email, password, ip, client }, scopeOf(context));
      giveCookie(context, started);
      return create(SetUpResponseSchema, { account: accountOf(started.caller) });
    },

    async listSessions(_request, context) {
      const caller = callerOf(context);
      const own = await sessions.list(caller, scopeOf(context));
      const infos = own.map(sessionInfoOf);
      return create(ListSessionsResponseSchema, { sessions: infos });
    },

    async revokeSession(request, context) {
      const caller = callerOf(context);
      await sessions.revoke(caller, request.sessionId, scopeOf(context));
      return {};
    },

    async changePassword(request, context) {
      const caller = callerOf(context);
      const { oldPassword, newPassword } = request;
      await sessions.changePassword(caller, { oldPassword, newPassword }, scopeOf(context));
      return {};
    },

    ...createAccountLinkMethods(gateway),
  };
}

/** The second step of signing in. */
function createCodeMethods({
  sessions,
}: Gateway): Pick<ServiceImpl<typeof SessionService>, "sendCode" | "continueSignIn"> {
  return {
    async sendCode({ ticket, way }, context) {
      const { deviceToken } = factsOf(context);
      return { nextCodeInMs: await sessions.sendCode({ ticket, way, deviceToken }, scopeOf(context)) };
    },

    async continueSignIn({ ticket, code, way }, context) {
      const { ip, deviceToken } = factsOf(context);
      const proof = { ticket, code, way, ip, deviceToken };
      return signedIn(context, await sessions.continueSignIn(proof, scopeOf(context)));
    },
  };
}

/** A command line gets the token, a browser a cookie. */
function signedIn(
  context: HandlerContext,
  started: StartedSession,
): { readonly account: Account; readonly token: string } {
  const account = accountOf(started.caller);
  if (started.channel === "cli") return { account, token: started.token };
  giveCookie(context, started);
  return { account, token: "" };
}

function giveCookie(context: HandlerContext, started: StartedSession): void {
  context.responseHeader.delete("Set-Cookie");
  for (const cookie of factsOf(context).cookiesFor(started)) context.responseHeader.append("Set-Cookie", cookie);
}

function sessionInfoOf({ sessionId, session, isCurrent }: OwnSession): SessionInfo {
  return create(SessionInfoSchema, {
    sessionId,
    isCurrent,
    channel: session.channel,
    client: session.client,
    startedAtMs: session.startedAtMs,
    expiresAtMs: session.expiresAtMs,
    address: session.address,
    lastUsedAtMs: session.lastUsedAtMs,
    lastAddress: session.lastAddress,
  });
}

function accountOf(caller: Caller): Account {
  const { userId, email, isAdmin, rootEntryId } = caller;
  return create(AccountSchema, { userId, email, isAdmin, rootEntryId });
}

/** Methods for signing in without a password. */
function createOtherWays({
  passkeys,
  singleSignOn,
}: Gateway): Pick<
  ServiceImpl<typeof SessionService>,
  "getSignInOptions" | "beginPasskeySignIn" | "finishPasskeySignIn"
> {
  return {
    getSignInOptions: async () =>
      create(GetSignInOptionsResponseSchema, { providerName: singleSignOn?.providerName ?? "" }),

    async beginPasskeySignIn(_request, context) {
      const { address } = factsOf(context);
      return create(BeginPasskeySignInResponseSchema, await passkeys.beginSignIn(address, scopeOf(context)));
    },

    async finishPasskeySignIn({ state, response, keepSignedIn }, context) {
      const { ip, client, address } = factsOf(context);
      const answer = { state, response, keepSignedIn, ip, client, address };
      const started = await passkeys.finishSignIn(answer, scopeOf(context));
      giveCookie(context, started);
      return create(FinishPasskeySignInResponseSchema, { account: accountOf(started.caller) });
    },
  };
}
