import { equalBytes, must, phrase } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { decided, invalid, notFound, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import { sessionTable } from "../../kernel/sessions.ts";
import { personOf } from "../../kernel/users.ts";
import { isSha256 } from "../../store/key-codec.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { isFromAuthenticator, proofOf } from "./next-step.ts";
import { authenticatorTable, type AuthenticatorRecord } from "./state.ts";
import { checkFactorLeft, isSuperseded } from "./two-factor-policy.ts";

const encryptedBytesMax = 1024;
const recoveryCodesMax = 20;

/** Replaces the account's authenticator app and its recovery codes. */
export function decideSetAuthenticator(tables: TableReader, command: CommandOf<"setAuthenticator">): DecideResult {
  const { userId, encryptedSeed, lastStep, recoveryCodes, sessionSha256 } = command;
  if (personOf(tables, userId) === undefined) return notFound("account");
  if (encryptedSeed.length === 0 || encryptedSeed.length > encryptedBytesMax)
    return invalid("The encrypted seed is not valid");
  if (recoveryCodes.length > recoveryCodesMax || !recoveryCodes.every(isSha256))
    return invalid(`The recovery codes must be a list of at most ${recoveryCodesMax} SHA-256 hashes.`);
  const session = sessionSha256 && isSha256(sessionSha256) ? tables.get(sessionTable, [sessionSha256]) : undefined;
  if (sessionSha256 !== undefined && (session?.userId !== userId || isSuperseded(tables, session)))
    return notFound("session");
  const former = tables.get(authenticatorTable, [userId]);
  // Somebody who has lost their phone and signed in with the last recovery code has nothing left to present.
  const unproven = former?.recoveryCodes.length ? checkProof(former, command) : undefined;
  const event = { kind: "authenticatorSet", userId, encryptedSeed, lastStep, recoveryCodes } as const;
  return unproven ?? decided(session?.needsTwoFactor === true ? { ...event, sessionSha256 } : event);
}

/** Stores an authenticator app, and gives full access to the session that was waiting for it. */
export function evolveAuthenticatorSet(tables: Tables, event: EventOf<"authenticatorSet">): void {
  const { userId, encryptedSeed, lastStep, recoveryCodes, sessionSha256 } = event;
  tables.set(authenticatorTable, [userId], { encryptedSeed, lastStep, recoveryCodes });
  if (sessionSha256 === undefined) return;
  const session = must(tables.get(sessionTable, [sessionSha256]), "a waiting session exists");
  tables.set(sessionTable, [sessionSha256], { ...session, needsTwoFactor: undefined });
}

/** Stores a seed that has been re-encrypted with a newer key. Does nothing if the seed has changed in the meantime. */
export function decideResealAuthenticator(
  tables: TableReader,
  command: CommandOf<"resealAuthenticator">,
): DecideResult {
  const { userId, formerEncryptedSeed, encryptedSeed } = command;
  if (encryptedSeed.length !== formerEncryptedSeed.length) return invalid("The encrypted seed is not valid");
  const present = tables.get(authenticatorTable, [userId]);
  const isSame = present !== undefined && equalBytes(present.encryptedSeed, formerEncryptedSeed);
  return isSame ? decided({ kind: "authenticatorResealed", userId, encryptedSeed }) : unchanged;
}

/** Removes the account's authenticator app, if it has one. */
export function decideRemoveAuthenticator(
  tables: TableReader,
  command: CommandOf<"removeAuthenticator">,
): DecideResult {
  const { userId } = command;
  const authenticator = tables.get(authenticatorTable, [userId]);
  if (authenticator === undefined) return unchanged;
  const getsCodes = (personOf(tables, userId)?.channels.length ?? 0) > 0;
  return (
    checkFactorLeft(tables, getsCodes) ??
    checkProof(authenticator, command) ??
    decided({ kind: "authenticatorRemoved", userId })
  );
}

/** A session and the password are not enough to give up the app, because it protects against their theft. */
function checkProof(
  authenticator: AuthenticatorRecord,
  { proof }: Pick<CommandOf<"removeAuthenticator">, "proof">,
): Refused | undefined {
  if (proof !== undefined && isFromAuthenticator(authenticator, proofOf(proof))) return undefined;
  return refuse("denied", phrase("Enter a new code from your current authenticator app, or an unused recovery code."));
}
