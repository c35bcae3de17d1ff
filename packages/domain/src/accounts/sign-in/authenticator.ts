import { equalBytes } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { decided, invalid, notFound, unchanged } from "../../kernel/refusals.ts";
import { personOf } from "../../kernel/users.ts";
import { idPart, isSha256 } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { blob, listOf, record, uint } from "../../store/value-codec.ts";

/** An account's authenticator app, and the recovery codes for signing in without the app. */
export interface AuthenticatorRecord {
  /** The encrypted TOTP seed; see `holdfast.events.v1.AuthenticatorSet`. */
  readonly sealedSeed: Uint8Array;
  /** The time step of the last accepted code. Only later steps are accepted, so that no code works twice. */
  readonly lastStep: number;
  /** The SHA-256 hashes of the unused recovery codes. */
  readonly recoveryCodes: readonly Uint8Array[];
}

/** The authenticator apps of accounts, by user id. */
export const authenticatorTable = defineTable({
  name: "authenticator",
  tag: 0x53,
  keyParts: [idPart],
  value: record<AuthenticatorRecord>({ sealedSeed: blob, lastStep: uint, recoveryCodes: listOf(blob) }),
});

const encryptedBytesMax = 1024;
const recoveryCodesMax = 20;

/** Replaces the account's authenticator app and its recovery codes. */
export function decideSetAuthenticator(tables: TableReader, command: CommandOf<"setAuthenticator">): DecideResult {
  const { userId, sealedSeed, lastStep, recoveryCodes } = command;
  if (personOf(tables, userId) === undefined) return notFound("account");
  if (sealedSeed.length === 0 || sealedSeed.length > encryptedBytesMax)
    return invalid("The encrypted seed is not valid");
  if (recoveryCodes.length > recoveryCodesMax || !recoveryCodes.every(isSha256))
    return invalid(`The recovery codes must be a list of at most ${recoveryCodesMax} SHA-256 hashes.`);
  return decided({ kind: "authenticatorSet", userId, sealedSeed, lastStep, recoveryCodes });
}

/** Stores a seed that has been re-encrypted with a newer key. Does nothing if the seed has changed in the meantime. */
export function decideResealAuthenticator(
  tables: TableReader,
  command: CommandOf<"resealAuthenticator">,
): DecideResult {
  const { userId, formerSealedSeed, sealedSeed } = command;
  if (sealedSeed.length !== formerSealedSeed.length) return invalid("The encrypted seed is not valid");
  const present = tables.get(authenticatorTable, [userId]);
  const isSame = present !== undefined && equalBytes(present.sealedSeed, formerSealedSeed);
  return isSame ? decided({ kind: "authenticatorResealed", userId, sealedSeed }) : unchanged;
}

/** Removes the account's authenticator app, if it has one. */
export function decideRemoveAuthenticator(
  tables: TableReader,
  { userId }: CommandOf<"removeAuthenticator">,
): DecideResult {
  const isSet = tables.get(authenticatorTable, [userId]) !== undefined;
  return isSet ? decided({ kind: "authenticatorRemoved", userId }) : unchanged;
}
