import {
  dayMs,
  deviceIdOf,
  equalBytes,
  featureLevels,
  ok,
  phrase,
  utf8Length,
  type Phrase,
  type Result,
} from "@holdfast/base";
import { appPasswordsSet, appPasswordTable, s3KeyTable } from "../../kernel/app-passwords.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import { accountDisabled, decided, invalid, notFound, refuse, unchanged } from "../../kernel/refusals.ts";
import { personOf } from "../../kernel/users.ts";
import { isSha256 } from "../../store/key-codec.ts";
import { orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { restOfTimeKey } from "../../store/time-key.ts";
import { pausingRulesOf } from "../../tree/buckets/lifecycles.ts";
import { checkToken, isShowable } from "../users/checks.ts";
import { decidePinnedDate } from "./pinned-moments.ts";

type Revocation = EventOf<"appPasswordEnded" | "s3KeyEnded">;

/** The maximum number of app passwords per account, including S3 keys and expired ones. */
export const appPasswordsOfUserMax = 100;
const nameBytesMax = 100;
const encryptedSecretBytesMax = 256;
const lifetimeMsMax = 10 * 366 * dayMs;

/** Creates an app password. Errors: `invalidArgument`, `notFound`, `denied`, `precondition`, `nameTaken`. */
export function decideCreateAppPassword(
  tables: TableReader,
  command: CommandOf<"createAppPassword">,
  context: DecideContext,
): DecideResult {
  const fields = checkNewCredential(tables, command, context);
  if (!fields.ok) return fields;
  const { mayDeletePermanently = false, bypassesTrash = false } = command;
  const event = {
    kind: "appPasswordCreated",
    ...fields.value,
    ...(mayDeletePermanently && { mayDeletePermanently }),
  } as const;
  if (!bypassesTrash) return decided(event);
  if (!mayDeletePermanently)
    return invalid(phrase("An app password can only bypass the trash if it is allowed to delete files permanently."));
  return decided({ ...event, bypassesTrash });
}

/**
 * Creates an S3 key, which is an app password that signs S3 requests. It fails with the same errors as
 * `decideCreateAppPassword`.
 */
export function decideCreateS3Key(
  tables: TableReader,
  command: CommandOf<"createS3Key">,
  context: DecideContext,
): DecideResult {
  const { accessKeyId, encryptedSecret, mayDeletePermanently } = command;
  if (
    !/^[A-Z0-9]{20}$/.test(accessKeyId) ||
    encryptedSecret.length === 0 ||
    encryptedSecret.length > encryptedSecretBytesMax
  )
    return invalid("The id or the encrypted secret of the S3 key is not valid.");
  const fields = checkNewCredential(tables, command, context);
  if (!fields.ok) return fields;
  const event = { kind: "s3KeyCreated", ...fields.value, mayDeletePermanently, accessKeyId, encryptedSecret } as const;
  if (command.mayLockObjects !== true) return decided(event);
  if (command.isReadOnly) return invalid(phrase("A read-only S3 key can't have the Object Lock permission."));
  return decided({ ...event, mayLockObjects: true });
}

/** Stores the secret of an S3 key after it has been re-encrypted. Does nothing if the S3 key has been revoked. */
export function decideResealS3Key(tables: TableReader, command: CommandOf<"resealS3Key">): DecideResult {
  const { tokenSha256, encryptedSecret, formerEncryptedSecret } = command;
  const present = isSha256(tokenSha256) ? tables.get(s3KeyTable, [tokenSha256]) : undefined;
  if (present === undefined) return unchanged;
  if (formerEncryptedSecret !== undefined && !equalBytes(formerEncryptedSecret, present.encryptedSecret))
    return unchanged;
  if (encryptedSecret.length !== present.encryptedSecret.length) return invalid("The encrypted secret is not valid");
  return decided({ kind: "s3KeyResealed", tokenSha256, encryptedSecret });
}

/** Checks the rules for both app passwords and S3 keys, and returns the fields that their events have in common. */
export function checkNewCredential(
  tables: TableReader,
  command: CommandOf<"createAppPassword" | "createS3Key">,
  context: DecideContext,
): Result<Omit<EventOf<"appPasswordCreated">, "kind" | "mayDeletePermanently">, Refusal> {
  const { tokenSha256, userId, name, isReadOnly, lifetimeMs } = command;
  const problem = checkToken(tokenSha256) ?? checkName(name);
  if (problem !== undefined) return invalid(problem);
  if (lifetimeMs > lifetimeMsMax)
    return invalid(phrase("Choose an expiry date within the next 10 years, or no expiry date."));
  if (command.mayDeletePermanently === true && isReadOnly)
    return invalid(phrase("A read-only app password or S3 key can't be allowed to delete files permanently."));
  const user = personOf(tables, userId);
  if (user === undefined) return notFound("account");
  if (user.isDisabled) return accountDisabled;
  if (tables.get(appPasswordTable, [tokenSha256]) !== undefined)
    return refuse("precondition", "This app password or S3 key already exists.");
  const present = appPasswordsOf(tables, userId);
  if (present.length >= appPasswordsOfUserMax) {
    return refuse(
      "precondition",
      phrase("An account can have at most {count} app passwords and S3 keys. Revoke one first.", {
        count: appPasswordsOfUserMax,
      }),
    );
  }
  if (present.some((hash) => tables.get(appPasswordTable, [hash])?.name === name))
    return refuse(
      "nameTaken",
      phrase("You already have an app password or S3 key named “{name}”. Choose another name.", { name }),
    );
  // The event stores the folder id 0 for the whole account, and the expiry time 0 if there is no expiry date.
  const folderId = command.folderId === user.rootEntryId ? 0 : command.folderId;
  const expiresAtMs = lifetimeMs === 0 ? 0 : context.atMs + lifetimeMs;
  const fields = { tokenSha256, userId, name, isReadOnly, folderId, expiresAtMs };
  if (command.pinnedAtMs === undefined) return ok(fields);
  if (!isReadOnly) return invalid(phrase("An app password or S3 key for a point-in-time view must be read-only."));
  const pinned = decidePinnedDate(tables, { userId, folderId, pinnedAtMs: command.pinnedAtMs }, context.atMs);
  return pinned.ok ? ok({ ...fields, pinnedAtMs: pinned.value }) : pinned;
}

/** Whether an app password is an S3 key. */
export function isS3Key(tables: TableReader, tokenSha256: Uint8Array): boolean {
  return tables.get(s3KeyTable, [tokenSha256]) !== undefined;
}

function checkName(name: string): Phrase | undefined {
  if (name.trim() === "" || name !== name.trim())
    return phrase("Enter a name that does not start or end with a space.");
  if (!isShowable(name)) return phrase("The name contains characters that can't be displayed.");
  return utf8Length(name) > nameBytesMax ? phrase("The name is too long. Choose a shorter name.") : undefined;
}

/** Returns the hashes of an account's app passwords, newest first. */
export function appPasswordsOf(tables: TableReader, userId: number): readonly Uint8Array[] {
  return orderedPage(tables, appPasswordsSet(userId), { offset: 0, limit: appPasswordsOfUserMax }).map(restOfTimeKey);
}

/** Revokes an app password or an S3 key. Errors: `invalidArgument`, `notFound`. */
export function decideEndAppPassword(tables: TableReader, command: CommandOf<"endAppPassword">): DecideResult {
  const { tokenSha256, userId } = command;
  const problem = checkToken(tokenSha256);
  if (problem !== undefined) return invalid(problem);
  const present = tables.get(appPasswordTable, [tokenSha256]);
  if (present?.userId !== userId) return notFound("appPassword");
  const pause =
    command.pausesRules === true ? pausingRulesOf(tables, { userId, deviceId: deviceIdOf(tokenSha256) }) : [];
  return ok({ events: [...revocationOf(tables, tokenSha256), ...pause], outcome: {} });
}

/** Returns the events that revoke every app password and S3 key of an account. */
export function endAppPasswords(tables: TableReader, userId: number): readonly Revocation[] {
  return appPasswordsOf(tables, userId).flatMap((tokenSha256) => revocationOf(tables, tokenSha256));
}

/** Returns the event that suspends app passwords and S3 keys until they are confirmed, by default all of them. */
export function suspendAppPasswords(
  tables: TableReader,
  userId: number,
  tokenHashes = appPasswordsOf(tables, userId),
): readonly EventOf<"appPasswordsSuspended">[] {
  const isNeeded = tokenHashes.length > 0 && hasLevel(tables, featureLevels.third);
  return isNeeded ? [{ kind: "appPasswordsSuspended", userId, tokenHashes }] : [];
}

/** Returns the event that revokes an app password or an S3 key, or no event if it does not exist. */
export function revocationOf(tables: TableReader, tokenSha256: Uint8Array): readonly Revocation[] {
  const present = tables.get(appPasswordTable, [tokenSha256]);
  if (present === undefined) return [];
  const kind = isS3Key(tables, tokenSha256) ? "s3KeyEnded" : "appPasswordEnded";
  return [{ kind, tokenSha256, userId: present.userId, name: present.name }];
}
