import { ok, phrase, toHex } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { invalid, notFound, refuse, refuseVerbatim } from "../../kernel/refusals.ts";
import { personOf } from "../../kernel/users.ts";
import { idPart, textPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { blob, listOf, record, text, uint } from "../../store/value-codec.ts";
import { cutText } from "../users/checks.ts";

/** A WebAuthn credential. The fields are explained at `holdfast.events.v1.PasskeyAdded`. */
export interface PasskeyRecord {
  readonly userId: number;
  readonly credentialId: Uint8Array;
  readonly publicKey: Uint8Array;
  readonly counter: number;
  readonly rpId: string;
  readonly name: string;
  readonly transports: readonly string[];
  readonly createdAtMs: number;
  /** The time of the last use, or 0 if the passkey has never been used. */
  readonly lastUsedAtMs: number;
  /**
   * The creation time of the last signed challenge. Only newer challenges are accepted, which prevents replay attacks.
   */
  readonly challengeAtMs: number;
}

/** Passkeys, by their credential id in hexadecimal. */
export const passkeyTable = defineTable({
  name: "passkey",
  tag: 0x54,
  keyParts: [textPart],
  value: record<PasskeyRecord>({
    userId: uint,
    credentialId: blob,
    publicKey: blob,
    counter: uint,
    rpId: text,
    name: text,
    transports: listOf(text),
    createdAtMs: uint,
    lastUsedAtMs: uint,
    challengeAtMs: uint,
  }),
});

/** The credential ids of each account's passkeys, oldest first, by user id. */
export const passkeysOfUserTable = defineTable({
  name: "passkeysOfUser",
  tag: 0x55,
  keyParts: [idPart],
  value: record<{ readonly credentialIds: readonly Uint8Array[] }>({ credentialIds: listOf(blob) }),
});

const passkeysMax = 20;
/** The maximum length of a credential id, according to section 4 of WebAuthn Level 3. */
const credentialIdBytesMax = 1023;
const publicKeyBytesMax = 4096;
const nameBytesMax = 100;
const transportsMax = 10;

/** Returns the passkey with this credential id. */
export function passkeyOf(tables: TableReader, credentialId: Uint8Array): PasskeyRecord | undefined {
  return tables.get(passkeyTable, [toHex(credentialId)]);
}

/** Returns an account's passkeys, oldest first. */
export function passkeysOf(tables: TableReader, userId: number): readonly PasskeyRecord[] {
  const { credentialIds = [] } = tables.get(passkeysOfUserTable, [userId]) ?? {};
  return credentialIds.flatMap((credentialId) => passkeyOf(tables, credentialId) ?? []);
}

/** Adds a passkey to an account. Errors: `invalidArgument`, `notFound`, `precondition`. */
export function decideAddPasskey(tables: TableReader, command: CommandOf<"addPasskey">): DecideResult {
  const { kind: _kind, ...fields } = command;
  const { userId, credentialId, publicKey, rpId, transports } = fields;
  const isValid =
    credentialId.length > 0 &&
    credentialId.length <= credentialIdBytesMax &&
    publicKey.length > 0 &&
    publicKey.length <= publicKeyBytesMax &&
    rpId !== "" &&
    transports.length <= transportsMax;
  if (!isValid) return invalid(phrase("The passkey is not valid."));
  if (personOf(tables, userId) === undefined) return notFound("account");
  if (passkeyOf(tables, credentialId) !== undefined)
    return refuse("precondition", phrase("This passkey has already been added."));
  if (passkeysOf(tables, userId).length >= passkeysMax)
    return refuseVerbatim(
      "precondition",
      phrase("An account can have at most {count} passkeys. Remove one first.", { count: passkeysMax }),
    );
  const name = cutText(fields.name.trim(), nameBytesMax);
  return ok({ events: [{ kind: "passkeyAdded", ...fields, name }], outcome: { userId } });
}

/** Removes a passkey from an account. Errors: `notFound`. */
export function decideRemovePasskey(tables: TableReader, command: CommandOf<"removePasskey">): DecideResult {
  const { userId, credentialId } = command;
  const passkey = passkeyOf(tables, credentialId);
  if (passkey?.userId !== userId) return notFound("passkey");
  return ok({ events: [{ kind: "passkeyRemoved", userId, credentialId, name: passkey.name }], outcome: { userId } });
}

/**
 * Returns the event for a sign-in with a passkey. Returns undefined if the passkey does not belong to the account,
 * appears to have been cloned, or signed an old challenge. The gateway has already verified the signature.
 */
export function usePasskey(
  tables: TableReader,
  userId: number,
  proof: NonNullable<CommandOf<"startSession">["passkey"]>,
): EventOf<"passkeyUsed"> | undefined {
  const { credentialId, counter, challengeAtMs } = proof;
  const passkey = passkeyOf(tables, credentialId);
  if (passkey?.userId !== userId || challengeAtMs <= passkey.challengeAtMs) return undefined;
  // A counter that does not increase reveals a cloned passkey. Authenticators without a counter always report 0.
  if (passkey.counter > 0 && counter <= passkey.counter) return undefined;
  return { kind: "passkeyUsed", credentialId, counter, challengeAtMs };
}

/** Returns the events that remove all passkeys of an account. */
export function removePasskeys(tables: TableReader, userId: number): readonly EventOf<"passkeyRemoved">[] {
  return passkeysOf(tables, userId).map(({ credentialId, name }) => ({
    kind: "passkeyRemoved",
    userId,
    credentialId,
    name,
  }));
}

/** Stores a passkey. */
export function evolvePasskeyAdded(tables: Tables, event: EventOf<"passkeyAdded">, context: EvolveContext): void {
  const { kind: _kind, ...fields } = event;
  const { userId, credentialId } = fields;
  const passkey = { ...fields, createdAtMs: dateOf(context), lastUsedAtMs: 0, challengeAtMs: 0 };
  tables.set(passkeyTable, [toHex(credentialId)], passkey);
  const credentialIds = [...passkeysOf(tables, userId).map((known) => known.credentialId), credentialId];
  tables.set(passkeysOfUserTable, [userId], { credentialIds });
}

/** Records the use of a passkey and its new counter. */
export function evolvePasskeyUsed(tables: Tables, event: EventOf<"passkeyUsed">, context: EvolveContext): void {
  const { credentialId, counter, challengeAtMs } = event;
  const passkey = passkeyOf(tables, credentialId);
  if (passkey === undefined) return;
  const used = { ...passkey, counter, challengeAtMs, lastUsedAtMs: dateOf(context) };
  tables.set(passkeyTable, [toHex(credentialId)], used);
}

/** Deletes a passkey. */
export function evolvePasskeyRemoved(tables: Tables, { userId, credentialId }: EventOf<"passkeyRemoved">): void {
  tables.delete(passkeyTable, [toHex(credentialId)]);
  const credentialIds = passkeysOf(tables, userId).map((left) => left.credentialId);
  if (credentialIds.length === 0) tables.delete(passkeysOfUserTable, [userId]);
  else tables.set(passkeysOfUserTable, [userId], { credentialIds });
}
