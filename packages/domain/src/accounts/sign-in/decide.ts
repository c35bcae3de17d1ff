import { codeLifetimeMs, equalBytes, featureLevels, ok, phrase, secondMs } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import { invalid, refuseVerbatim, type Refused } from "../../kernel/refusals.ts";
import { isSha256 } from "../../store/key-codec.ts";
import { orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { restOfTimeKey } from "../../store/time-key.ts";
import { countFailed, forgetAttempts } from "../users/attempts.ts";
import { cutText, checkToken } from "../users/checks.ts";
import { clientBytesMax, decideStartSession } from "../users/decide-sessions.ts";
import { judge, nextCodeDelayMs, proofOf, signInLifetimeMs, triesMax, type Proof, type Verdict } from "./next-step.ts";
import { authenticatorTable, signInExpirySet, signInTable, type AuthenticatorRecord } from "./state.ts";

/** The maximum number of expired sign-ins that each new sign-in deletes. This keeps them from accumulating. */
const expiredMax = 4;
const macBytes = 32;

/** Begins a sign-in that waits for a second factor, after the gateway has checked the password. */
export function decideBeginSignIn(
  tables: TableReader,
  command: CommandOf<"beginSignIn">,
  context: DecideContext,
): DecideResult {
  const { ticketSha256, userId, channel, lifetimeMs } = command;
  const client = cutText(command.client, clientBytesMax);
  if (!isSha256(ticketSha256)) return invalid("The SHA-256 of a ticket must be 32 bytes long.");
  if (tables.get(signInTable, [ticketSha256]) !== undefined) return invalid("The ticket is already in use.");
  // If the user is not allowed to start a session, refuse now instead of after they have entered the code.
  const session = { ...command, kind: "startSession", tokenSha256: ticketSha256 } as const;
  const started = decideStartSession(tables, { ...session, successfulAttempts: [], address: "" }, context);
  if (!started.ok) return started;
  const expiresAtMs = context.atMs + signInLifetimeMs;
  const { successfulAttempt } = command;
  const attempts = successfulAttempt !== undefined && hasLevel(tables, featureLevels.third) ? [successfulAttempt] : [];
  const failedAttempts = countFailed(tables, attempts);
  const signIn = { ticketSha256, userId, channel, lifetimeMs, client, expiresAtMs, triesLeft: triesMax };
  return ok({
    events: [
      ...endExpired(tables, context.atMs),
      ...forgetAttempts(tables, attempts, context),
      { kind: "signInBegun", ...signIn, ...(failedAttempts > 0 && { failedAttempts }) },
    ],
    outcome: {},
  });
}

function endExpired(tables: TableReader, atMs: number): readonly EventOf<"signInEnded">[] {
  return orderedPage(tables, signInExpirySet, { offset: 0, limit: expiredMax })
    .map(restOfTimeKey)
    .filter((ticketSha256) => (tables.get(signInTable, [ticketSha256])?.expiresAtMs ?? 0) <= atMs)
    .map((ticketSha256) => ({ kind: "signInEnded", ticketSha256 }));
}

/** Records a code that the gateway is about to send. It replaces the previous code. */
export function decideIssueCode(
  tables: TableReader,
  command: CommandOf<"issueCode">,
  { atMs }: DecideContext,
): DecideResult {
  const { ticketSha256, way, codeMac } = command;
  if (way !== "email" && way !== "sms") return invalid('The channel of a code must be "email" or "sms".');
  if (codeMac.length !== macBytes) return invalid(`The MAC of a code must be ${macBytes} bytes long.`);
  const signIn = isSha256(ticketSha256) ? tables.get(signInTable, [ticketSha256]) : undefined;
  const verdict = judge({ signIn, authenticator: undefined }, { kind: "sendCode", way }, atMs);
  if (signIn === undefined || verdict.kind !== "right") return refusalOf(verdict);
  const codeCount = signIn.codeCount + 1;
  const issued = {
    kind: "codeIssued",
    ticketSha256,
    way,
    codeMac,
    codeCount,
    expiresAtMs: Math.min(atMs + codeLifetimeMs, signIn.expiresAtMs),
    nextCodeAtMs: atMs + nextCodeDelayMs(codeCount),
    triesLeft: triesMax,
  } as const;
  return ok({ events: [issued], outcome: { waitMs: issued.nextCodeAtMs - atMs } });
}

/**
 * Checks the second factor and, if it is correct, starts the session. The command is accepted even if the code is
 * wrong, because the failed attempt has to be counted. In that case the outcome contains `triesLeft` instead of
 * `userId`.
 */
export function decideContinueSignIn(
  tables: TableReader,
  command: CommandOf<"continueSignIn">,
  context: DecideContext,
): DecideResult {
  const { ticketSha256, tokenSha256, successfulAttempts, address, isGuest } = command;
  const problem = checkToken(tokenSha256) ?? checkToken(ticketSha256);
  if (problem !== undefined) return invalid(problem);
  const signIn = tables.get(signInTable, [ticketSha256]);
  const authenticator = signIn === undefined ? undefined : tables.get(authenticatorTable, [signIn.userId]);
  const proof = proofOf(command);
  const verdict = judge({ signIn, authenticator }, proof, context.atMs);
  if (verdict.kind === "wrong") {
    const { triesLeft } = verdict;
    const account = signIn !== undefined && hasLevel(tables, featureLevels.third) && { userId: signIn.userId };
    return ok({ events: [{ kind: "proofRefused", ticketSha256, triesLeft, ...account }], outcome: { triesLeft } });
  }
  if (signIn === undefined || verdict.kind !== "right") return refusalOf(verdict);
  const { userId, channel, lifetimeMs, client } = signIn;
  const session = { kind: "startSession", tokenSha256, userId, channel, lifetimeMs, client } as const;
  const started = decideStartSession(tables, { ...session, successfulAttempts, address, isGuest }, context);
  if (!started.ok) return started;
  const events: DomainEvent[] = [{ kind: "signInEnded", ticketSha256 }, ...started.value.events];
  if (authenticator !== undefined && proof.kind !== "enterCode")
    events.push({ kind: "authenticatorUsed", userId, ...withoutUsed(authenticator, proof) });
  return ok({ events, outcome: started.value.outcome });
}

/** Returns the authenticator's state after a single-use code has been consumed. */
function withoutUsed(
  { lastStep, recoveryCodes }: AuthenticatorRecord,
  proof: Exclude<Proof, { readonly kind: "enterCode" }>,
): Pick<AuthenticatorRecord, "lastStep" | "recoveryCodes"> {
  if (proof.kind === "useAuthenticator") return { lastStep: proof.step, recoveryCodes };
  return { lastStep, recoveryCodes: recoveryCodes.filter((sha256) => !equalBytes(sha256, proof.sha256)) };
}

function refusalOf(verdict: Verdict): Refused {
  switch (verdict.kind) {
    case "tooEarly": {
      const seconds = Math.ceil(verdict.waitMs / secondMs);
      // The refusal does not use the kind `tooBusy`, because callers would then retry the request automatically.
      return refuseVerbatim(
        "precondition",
        phrase(
          "You can request another code in {seconds, plural, one {# second} other {# seconds}}. The code that was already sent is still valid.",
          { seconds },
        ),
      );
    }
    case "needsCode":
      return refuseVerbatim("precondition", phrase("This code is no longer valid. Request a new code."));
    default:
      return refuseVerbatim("notFound", phrase("This sign-in attempt has expired. Enter your password again."));
  }
}
