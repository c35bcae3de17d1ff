import { create } from "@bufbuild/protobuf";
import { accountClient, HoldfastError, isHoldfastError, must, toHex, type ContactChannel } from "@holdfast/base";
import {
  BeginSignInSchema,
  ContinueSignInSchema,
  GetSignInRequestSchema,
  IssueCodeSchema,
  type GetSignInResponse,
} from "@holdfast/proto/master/v1/sign_in";
import type { User } from "@holdfast/proto/master/v1/users";
import type { RequestScope } from "../fs/ports.ts";
import { attemptsOf, codeAttemptOf, keysOf, withAuthenticatorAttempt } from "./attempts.ts";
import { factorsOf, type Factor } from "./factors.ts";
import { issueDeviceToken } from "./device-token.ts";
import { codeMessage, newCode } from "./one-time-code.ts";
import { sessionIdleMs, sessionLifetime, type SessionChannel } from "./policy.ts";
import { codeMacOf, readProof } from "./proof.ts";
import { callerOf, type SessionsDeps, type SignInOrigin, type StartedSession } from "./session-deps.ts";
import { isTokenShaped, newToken, tokenSha256 } from "./token.ts";

/** The password was right, and a code is needed. */
export interface TwoFactorChallenge {
  /** A secret for the next steps. */
  readonly ticket: string;
  /** The best first. */
  readonly ways: readonly Factor[];
  /** How the code was sent; empty = none was sent, because the best factor needs none. */
  readonly sentBy: ContactChannel | "";
  /** Time until another code can be sent by the same factor. */
  readonly nextCodeInMs: number;
}

/** Asks for another code. */
export interface CodeRequest {
  readonly ticket: string;
  /** See `Factor.kind`. */
  readonly way: string;
  readonly deviceToken?: string | undefined;
}

/** A code as it was typed. */
export interface CodeProof extends Omit<SignInOrigin, "client"> {
  readonly ticket: string;
  readonly code: string;
  /** See `Factor.kind`; empty = a code that was sent. */
  readonly way: string;
  readonly deviceToken?: string | undefined;
}

type SentFactor = Factor & { readonly kind: ContactChannel };

function isSent(factor: Factor): factor is SentFactor {
  return factor.kind === "email" || factor.kind === "sms";
}

const codeLifetimeMs = 5 * 60_000;

/** Begins two-factor authentication, and sends the first code. */
export async function beginTwoFactor(
  deps: SessionsDeps,
  start: {
    readonly user: User;
    readonly channel: SessionChannel;
    readonly keepSignedIn: boolean;
    readonly client: string;
    readonly deviceToken?: string | undefined;
  },
  scope: RequestScope,
): Promise<TwoFactorChallenge> {
  const { user, channel, keepSignedIn, client, deviceToken } = start;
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
    passwordHash: user.passwordHash,
  });
  await deps.masters.execute({ case: "beginSignIn", value }, optionsFor(deps, user, scope));
  if (!isSent(factor)) return { ticket, ways, sentBy: "", nextCodeInMs: 0 };
  const nextCodeInMs = await issueCode(deps, { ticket, user, factor, deviceToken }, scope);
  return { ticket, ways, sentBy: factor.kind, nextCodeInMs };
}

/** Implements `Sessions.sendCode`. */
export async function sendCode(deps: SessionsDeps, request: CodeRequest, scope: RequestScope): Promise<number> {
  const user = must((await findSignIn(deps, request.ticket, scope)).user, "a sign-in has an account");
  const factor = factorsOf(user).find(({ kind }) => kind === request.way);
  if (factor === undefined || !isSent(factor))
    throw new HoldfastError("invalidArgument", "This account gets no codes that way. Nothing was sent.");
  return issueCode(deps, { ...request, user, factor }, scope);
}

/** Stores a new code and sends it. Returns the time until another one can be sent by the same factor. */
async function issueCode(
  deps: SessionsDeps,
  issue: {
    readonly ticket: string;
    readonly user: User;
    readonly factor: SentFactor;
    readonly deviceToken?: string | undefined;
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
  deps.messages.send(
    {
      channel: factor.kind,
      to: factor.to,
      ...codeMessage(factor.kind, code),
      expiresAtMs: deps.clock.wallMs() + codeLifetimeMs,
    },
    accountClient(user.userId),
  );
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
  const attempts = withAuthenticatorAttempt(await attemptsOf(deps, client, scope), user.passwordHash);
  const token = newToken(deps.random);
  const [ticketSha256, hash] = [tokenSha256(request.ticket), tokenSha256(token)];
  const value = create(ContinueSignInSchema, {
    ...(await readProof(deps, { ...request, user, ticketSha256, attempts }, scope)),
    ticketSha256,
    tokenSha256: hash,
    successfulAttempts: keysOf([...attempts, await codeAttemptOf(deps, client, scope)]),
    address: request.ip ?? "",
  });
  // Before the session, so that none is left over if this fails.
  const deviceToken = await issueDeviceToken(deps, user.email, scope.signal);
  const { outcome } = await deps.masters.execute({ case: "continueSignIn", value }, optionsFor(deps, user, scope));
  if ((outcome?.userId ?? 0n) === 0n) throw wrongCode(request.way, outcome?.triesLeft ?? 0);
  const absoluteMs = Number(lifetimeMs);
  const channel = foundChannel === "cli" ? "cli" : "browser";
  const idleMs = sessionIdleMs({ isAdmin: user.isAdmin, channel, absoluteMs });
  const confirmedAtMs = deps.clock.wallMs();
  const lastUse = { atMs: confirmedAtMs, address: value.address };
  const caller = callerOf(user, { hash, expiresAtMs: confirmedAtMs + absoluteMs, idleMs, confirmedAtMs, lastUse });
  return { caller, channel, token, deviceToken };
}

function wrongCode(factor: string, triesLeft: number): HoldfastError {
  if (triesLeft === 0 && (factor === "authenticator" || factor === "recovery"))
    return new HoldfastError("notFound", "This code was wrong, too. Begin again with your password.");
  if (triesLeft === 0)
    return new HoldfastError(
      "precondition",
      "This code was wrong, too, and does not work any more. Ask for another one.",
    );
  const tries = triesLeft === 1 ? "one more try" : `${triesLeft} more tries`;
  return new HoldfastError("unauthenticated", `This code is wrong. You have ${tries}.`);
}

async function findSignIn(deps: SessionsDeps, ticket: string, scope: RequestScope): Promise<GetSignInResponse> {
  const over = new HoldfastError("notFound", "This took too long. Begin again with your password.");
  if (!isTokenShaped(ticket)) throw over;
  try {
    const request = create(GetSignInRequestSchema, { ticketSha256: tokenSha256(ticket) });
    return await deps.masters.queries.getSignIn(request, scope);
  } catch (thrown) {
    throw isHoldfastError(thrown, "notFound") ? over : thrown;
  }
}

/** Each command has its own request id, because one request of a client leads to several. */
function optionsFor(
  { random }: SessionsDeps,
  { userId }: User,
  { signal }: RequestScope,
): { readonly requestId: string; readonly signal: AbortSignal; readonly actor: string } {
  return { requestId: toHex(random.bytes(16)), signal, actor: `user:${userId}` };
}
