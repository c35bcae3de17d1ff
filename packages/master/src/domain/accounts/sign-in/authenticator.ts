import { equalBytes, ok } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { invalid, notFound } from "../../kernel/refusals.ts";
import { personOf } from "../../kernel/users.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { blob, listOf, record, uint } from "../../store/value-codec.ts";

/** An account's authenticator app, with the recovery codes for the day on which it is lost. */
export interface AuthenticatorRecord {
  /** See `holdfast.events.v1.AuthenticatorSet`. */
  readonly sealedSeed: Uint8Array;
  /** The step of the newest code that was used. Older ones are refused, so that no code works twice. */
  readonly lastStep: number;
  /** SHA-256 of those that are left. */
  readonly recoveryCodes: readonly Uint8Array[];
}

/** Authenticator apps; key: user id. */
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
  if (personOf(tables, userId) === undefined) return notFound("The account");
  if (sealedSeed.length === 0 || sealedSeed.length > encryptedBytesMax)
    return invalid("The encrypted seed is not valid");
  if (recoveryCodes.length > recoveryCodesMax || recoveryCodes.some(({ length }) => length !== 32))
    return invalid(`There are at most ${recoveryCodesMax} recovery codes, as SHA-256`);
  return ok({ events: [{ kind: "authenticatorSet", userId, sealedSeed, lastStep, recoveryCodes }], outcome: {} });
}

/** Stores the seed encrypted with a newer key, unless it was changed meanwhile. */
export function decideResealAuthenticator(
  tables: TableReader,
  command: CommandOf<"resealAuthenticator">,
): DecideResult {
  const { userId, formerSealedSeed, sealedSeed } = command;
  if (sealedSeed.length !== formerSealedSeed.length) return invalid("The encrypted seed is not valid");
  const present = tables.get(authenticatorTable, [userId]);
  const isSame = present !== undefined && equalBytes(present.sealedSeed, formerSealedSeed);
  return ok({ events: isSame ? [{ kind: "authenticatorResealed", userId, sealedSeed }] : [], outcome: {} });
}

/** The account has no authenticator app any more. */
export function decideRemoveAuthenticator(
  tables: TableReader,
  { userId }: CommandOf<"removeAuthenticator">,
): DecideResult {
  const isSet = tables.get(authenticatorTable, [userId]) !== undefined;
  return ok({ events: isSet ? [{ kind: "authenticatorRemoved", userId }] : [], outcome: {} });
}
