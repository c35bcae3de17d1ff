import { create } from "@bufbuild/protobuf";
import {
  accountClient,
  codeLifetimeMs,
  HoldfastError,
  ignoringKinds,
  must,
  phrase,
  userActor,
  type ContactChannel,
} from "@holdfast/base";
import type { Language } from "@holdfast/i18n";
import {
  BeginSignInSchema,
  ContinueSignInSchema,
  GetSignInRequestSchema,
  IssueCodeSchema,
  type GetSignInResponse,
} from "@holdfast/proto/master/v1/sign_in";
import type { User } from "@holdfast/proto/master/v1/users";
import type { CommandOptions, RequestScope } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { codeMessage, languageOfRecipient } from "../messages/wording.ts";
import { factorsOf, type Factor } from "./factors.ts";
import { attemptsOf, codeAttemptOf, keysOf, type Attempt, withAuthenticatorAttempt } from "./limits/attempts.ts";
import { passwordVersionOf } from "./password-check.ts";
import { codeMacOf, codeSourceOf, readProof, type CodeSource } from "./proof.ts";
import { issueDeviceToken } from "./secrets/device-token.ts";
import { newCode } from "./secrets/one-time-code.ts";
import { isTokenShaped, newToken, tokenSha256 } from "./secrets/token.ts";
import { callerOfNewSession, type SessionsDeps, type SignInOrigin, type StartedSession } from "./session-deps.ts";
import { sessionChannelOf, sessionIdleMs, sessionLifetime, type SessionChannel } from "./session-lifetime.ts";

/** The response to a correct password if the account also requires a code. */
export interface TwoFactorChallenge {
  /** A secret that identifies this sign-in in its later requests. */
  readonly ticket: string;
  /** The account's factors, the preferred one first. */
  readonly ways: readonly Factor[];
  /**
   * How the first code was sent. The value is empty if no code was sent, because the account uses an authenticator app.
   */
  readonly sentBy: ContactChannel | "";
  /** The time until another code can be sent by the same method. */
  readonly nextCodeInMs: number;
}

/** A request for another code. */
export interface CodeRequest {
  readonly ticket: string;
  /** The `Factor.kind` by which the code is to be sent. The value comes from the client and has not been validated. */
  readonly way: string;
  readonly deviceToken?: string | undefined;
  /** The language of the request. See `languageOfRecipient`. */
  readonly language?: Language | undefined;
}

/** A code as the user typed it. */
export interface CodeProof extends Omit<SignInOrigin, "client"> {
  readonly ticket: string;
  readonly code: string;
  /** The `Factor.kind` that the code belongs to, as the client sent it. See `codeSourceOf`. */
  readonly way: string;
  readonly deviceToken?: string | undefined;
}

type SentFactor = Factor & { readonly kind: ContactChannel };

function isSent(factor: Factor): factor is SentFactor {
  return factor.kind === "email" || factor.kind === "sms";
}

/** Begins two-factor authentication, and sends the first code. */
export async function beginTwoFactor(
  deps: SessionsDeps,
  start: {
    readonly user: User;
    readonly channel: SessionChannel;
    readonly keepSignedIn: boolean;
    readonly client: string;
    /** The result of `attemptsOf`, with which the password was checked. */
    readonly attempts: readonly Attempt[];
    readonly deviceToken?: string | undefined;
    readonly language?: Language | undefined;
  },
  scope: RequestScope,
): Promise<TwoFactorChallenge> {
  const { user, channel, keepSignedIn, client, deviceToken, language } = start;
  const ways = factorsOf(user);
  const factor = must(ways[0], "an account with two-factor authentication has a factor");
  const ticket = newToken(deps.random);
  const { absoluteMs } = sessionLifetime({ isAdmin: user.isAdmin, channel, keepSignedIn });
  const value = create(BeginSignInSchema, {
    ticketSha256: tokenSha256(ticket),
    userId: user.userId,
    channel,
    lifetimeMs: BigInt(absoluteMs),
    client,
    passwordHash: passwordVersionOf(user),
    successfulAttempt: keysOf(start.attempts)[0],
  });
  await deps.masters.execute({ case: "beginSignIn", value }, optionsFor(deps, user, scope));
  if (!isSent(factor)) return { ticket, ways, sentBy: "", nextCodeInMs: 0 };
  const nextCodeInMs = await issueCode(deps, { ticket, user, factor, deviceToken, language }, scope);
  return { ticket, ways, sentBy: factor.kind, nextCodeInMs };
}

/** Implements `Sessions.sendCode`. */
export async function sendCode(deps: SessionsDeps, request: CodeRequest, scope: RequestScope): Promise<number> {
  const user = must((await findSignIn(deps, request.ticket, scope)).user, "a sign-in has an account");
  const factor = factorsOf(user).find(({ kind }) => kind === request.way);
  if (factor === undefined || !isSent(factor))
    throw new HoldfastError(
      "invalidArgument",
      phrase("This account cannot receive codes by that method. No code was sent."),
    );
  return issueCode(deps, { ...request, user, factor }, scope);
}

/** Stores a new code and sends it. Returns the time until another code can be sent by the same method. */
async function issueCode(
  deps: SessionsDeps,
  issue: {
    readonly ticket: string;
    readonly user: User;
    readonly factor: SentFactor;
    readonly deviceToken?: string | undefined;
    readonly language?: Language | undefined;
  },
  scope: RequestScope,
): Promise<number> {
  const { ticket, user, factor, deviceToken } = issue;
  const attempt = await codeAttemptOf(deps, { email: user.email, deviceToken }, scope);
  await deps.attempts.admit([attempt], scope.signal);
  const code = newCode(deps.random);
  const ticketSha256 = tokenSha256(ticket);
  const codeMac = await codeMacOf(deps, { ticketSha256, code }, scope);
  const value = create(IssueCodeSchema, { ticketSha256, way: factor.kind, codeMac });
  const { outcome } = await deps.masters.execute({ case: "issueCode", value }, optionsFor(deps, user, scope));
  const expiresAtMs = deps.clock.wallMs() + codeLifetimeMs;
  const language = languageOfRecipient(user, issue.language);
  const message = {
    ...codeMessage(factor.kind, code, language),
    to: factor.to,
    expiresAtMs,
    isSentByCopy: user.isAdmin,
  };
  deps.messages.send(message, accountClient(user.userId));
  return Number(outcome?.waitMs ?? 0n);
}

/** Implements `Sessions.continueSignIn`. */
export async function continueSignIn(
  deps: SessionsDeps,
  request: CodeProof,
  scope: RequestScope,
): Promise<StartedSession> {
  const { user: found, channel: foundChannel, lifetimeMs } = await findSignIn(deps, request.ticket, scope);
  const user = must(found, "a sign-in has an account");
  const client = { ...request, email: user.email };
  const attempts = withAuthenticatorAttempt(await attemptsOf(deps, client, scope), passwordVersionOf(user));
  const token = newToken(deps.random);
  const ticketSha256 = tokenSha256(request.ticket);
  const source = codeSourceOf(request.way);
  // The first counter is that of wrong passwords.
  const typed = { code: request.code, source, user, ticketSha256, attempts: attempts.slice(1) };
  const value = create(ContinueSignInSchema, {
    ...(await readProof(deps, typed, scope)),
    ticketSha256,
    tokenSha256: tokenSha256(token),
    successfulAttempts: keysOf([...attempts, await codeAttemptOf(deps, client, scope)]),
    address: request.ip ?? "",
  });
  // Issue the device token before creating the session, so that no unused session is left behind if issuing the token
  // fails.
  const deviceToken = await issueDeviceToken(deps, user.email, scope.signal);
  const { outcome } = await deps.masters.execute({ case: "continueSignIn", value }, optionsFor(deps, user, scope));
  // The command succeeds even if the code is wrong, so that the attempt is counted. In that case the outcome has no
  // user id.
  if ((outcome?.userId ?? 0n) === 0n) {
    deps.failedSignIns.note("code", user, scope);
    throw wrongCode(source, outcome?.triesLeft ?? 0);
  }
  const absoluteMs = Number(lifetimeMs);
  const channel = sessionChannelOf(foundChannel);
  const idleMs = sessionIdleMs({ isAdmin: user.isAdmin, channel, absoluteMs });
  const caller = callerOfNewSession(user, value, { absoluteMs, idleMs }, deps.clock.wallMs());
  return { caller, channel, token, deviceToken };
}

function wrongCode(source: CodeSource, triesLeft: number): HoldfastError {
  if (triesLeft > 0) {
    const message = phrase("This code is incorrect. You have {count, plural, one {# more try} other {# more tries}}.", {
      count: triesLeft,
    });
    return new HoldfastError("unauthenticated", message);
  }
  return source === "message"
    ? new HoldfastError("precondition", phrase("You entered too many incorrect codes. Request a new code."))
    : new HoldfastError("notFound", phrase("You entered too many incorrect codes. Sign in again with your password."));
}

async function findSignIn({ masters }: SessionsDeps, ticket: string, scope: RequestScope): Promise<GetSignInResponse> {
  const request = create(GetSignInRequestSchema, { ticketSha256: tokenSha256(ticket) });
  const found =
    isTokenShaped(ticket) && (await masters.queries.getSignIn(request, scope).catch(ignoringKinds("notFound")));
  if (found) return found;
  throw new HoldfastError("notFound", phrase("The sign-in took too long. Sign in again with your password."));
}

/** Returns options with a new request id, because one request from a client leads to several commands. */
function optionsFor({ random }: SessionsDeps, { userId }: User, { signal, span }: RequestScope): CommandOptions {
  return { requestId: newRequestId(random), signal, span, actor: userActor(userId) };
}
