/**
 * Builds a random command of any kind from its protobuf descriptor. Values are chosen by field name, so a new command
 * is tested without any change to this file, provided that the command uses the usual field names (`entry_id`,
 * `link_id`, `key`).
 */
import { create, ScalarType, type DescField, type DescMessage } from "@bufbuild/protobuf";
import { encodeUtf8, must } from "@holdfast/base";
import { CommandSchema } from "@holdfast/proto/master/v1/commands";
import { plainOf } from "@holdfast/proto/plain";
import type { SeededRandom } from "@holdfast/runtime/sim";
import type { DomainCommand } from "../../src/kernel/commands.ts";
import { readCounter } from "../../src/kernel/state.ts";
import type { DomainWorld } from "../../src/testing/domain-world.ts";
import type { Census, CountedEntry } from "./census.ts";

type Fields = Record<string, unknown>;
type ValuesByName = Readonly<Record<string, (() => unknown) | undefined>>;

/** Every command except those with which administrators manage machines. */
const schemas = new Map(
  CommandSchema.fields.flatMap(({ localName, message }) =>
    message === undefined || localName === "fleet" ? [] : [[localName, message] as const],
  ),
);

/** The kinds of command that `randomCommand` can build. */
export const commandKinds = [...schemas.keys()];

/** The e-mail addresses of the accounts. Their ids are 1 to 4, in this order. */
export const emails = ["ann", "bob", "cy", "dee"].map((name) => `${name}@example.org`);

/** The e-mail addresses of guests. The first guest exists from the start, and has the id 5. */
export const guestEmails = ["gus", "gil"].map((name) => `${name}@client.example`);

const names = ["a", "b", "c", "a.tmp", "a~", "a.bak", "shared", "vault"];
const uploadIds = ["a", "b", "c", "d", "e", "f"].map((digit) => digit.repeat(32));
const dayMs = 86_400_000;

/** The state from which the values of a command are drawn. */
export interface Source {
  readonly random: SeededRandom;
  readonly world: DomainWorld;
  readonly census: Census;
  /** The account that sends the command. */
  readonly userId: number;
  /** The files and folders that the sender can see. */
  readonly visible: readonly CountedEntry[];
  /** Values to reuse, as `identifiersOf` returns them. */
  readonly identifiers: Fields;
}

const identifierName = /^(entryId|commentId|linkId|uploadId|token|tokenSha256|bucket|key|number|writeId|sizeBytes)$/;

/** The values by which a later command can continue an earlier one, such as the id of an upload. */
export function identifiersOf(...messages: readonly object[]): Fields {
  const identifiers: Fields = {};
  for (const [name, value] of messages.flatMap((message) => Object.entries(message) as [string, unknown][])) {
    if (identifierName.test(name)) identifiers[name] = value;
    else if (["object", "upload", "target"].includes(name)) Object.assign(identifiers, identifiersOf(value ?? {}));
  }
  return identifiers;
}

/**
 * Returns a random command of the given kind. Most values refer to existing objects, so that many commands are
 * accepted.
 */
export function randomCommand(kind: string, source: Source): DomainCommand {
  const fields = randomFields(must(schemas.get(kind), "the command is in the protocol"), source);
  return { ...fields, kind } as DomainCommand;
}

function randomFields(schema: DescMessage, source: Source): Fields {
  const { random } = source;
  const known = { ...referencesByName(source), ...plainValuesByName(source) };
  const fields: Fields = { ...plainOf(schema, create(schema)) };
  for (const field of schema.fields) {
    const name = field.localName;
    if (!(name in fields) && !random.chance(presenceOf(schema, name))) continue;
    const draw = () => source.identifiers[name] ?? (known[name] ?? (() => valueByType(field, source)))();
    const value = field.fieldKind === "list" ? Array.from({ length: lengthOf(name, random) }, draw) : draw();
    // S3 represents a version id as a string.
    fields[name] = field.scalar === ScalarType.STRING && typeof value === "number" ? String(value) : value;
  }
  // A piece of an upload is committed under the name with which it was stored.
  if ("writeId" in fields && "name" in fields) fields["name"] = "a";
  return "chunks" in fields ? withContent(fields, source) : fields;
}

/** The probability that an optional field is set. Conditions are rare, because they mostly fail. */
function presenceOf(schema: DescMessage, name: string): number {
  if (/^if[A-Z]|[cC]onditions$|^extent$|^inlineCrc32$|^wholeFile$|^clientChecksums$/.test(name)) return 0.02;
  if (name === "shared") return 0.2;
  if (name === "object") return schema.name.includes("Multipart") ? 1 : 0.25;
  if (name === "lock" && schema.name === "SetObjectLock") return 1;
  if (["pieceName", "etag", "target", "upload", "link", "versioning", "file", "settings", "terms"].includes(name))
    return 1;
  return /[pP]ath$|^lock$|^pin$|[vV]ersionId$/.test(name) ? 0.15 : 0.5;
}

function lengthOf(name: string, random: SeededRandom): number {
  if (name === "mentionedUserIds") return random.pick([0, 0, 0, 1]);
  return ["chunks", "partSha256s", "granteeIds"].includes(name) ? 0 : random.pick([1, 1, 1, 2]);
}

/** Gives a command content that no other file has, inline or in chunks, unless it shares the chunks of a version. */
function withContent(fields: Fields, { random, world }: Source): Fields {
  if (typeof fields["shared"] === "object") return { ...fields, shared: { ...fields["shared"], first: 0, count: 2 } };
  const isInline = "sizeBytes" in fields && random.chance(0.8);
  const lengthBytes = isInline ? random.pick([0, 40, 40, 40, 600]) : 1500;
  const inlineContent = random.bytes(isInline ? lengthBytes : 0);
  const chunks = isInline ? [] : world.written(lengthBytes);
  return { ...fields, chunks, inlineContent, ["sizeBytes" in fields ? "sizeBytes" : "lengthBytes"]: lengthBytes };
}

const isFile = ({ isFolder }: CountedEntry) => !isFolder;
const isNearTop = ({ depth }: CountedEntry) => depth < 5;
const isTopOfTree = (entry: CountedEntry) => entry.name === "deep" && entry.depth < 3;

/**
 * Returns ids and names for the fields of one message. All the values refer to the same entry, to keep the message
 * consistent.
 */
function referencesByName({ random, world, census, userId, visible }: Source): ValuesByName {
  const pickEntry = (isWanted: (entry: CountedEntry) => boolean): CountedEntry => {
    const wanted = (random.chance(0.95) ? visible : census.all).filter(isWanted);
    return random.pick(wanted.length > 0 ? wanted : census.all);
  };
  // Some commands try to stack deep trees, by moving the top of one tree to the bottom of another.
  const isStacking = random.chance(0.3) && visible.some((entry) => entry.depth > 100);
  const subject = pickEntry(isStacking ? isTopOfTree : random.pick([isFile, isFile, isNearTop]));
  const neighbour = !isStacking && random.chance(0.5) ? pickEntry(isFile) : undefined;
  const folderId = () =>
    neighbour?.parentId ??
    pickEntry((entry) => entry.isFolder && (isStacking ? entry.depth > 120 : isNearTop(entry))).entryId;
  const name = () => neighbour?.name ?? random.pick(names);
  const depth = () => (random.chance(0.04) ? random.pick([130, 250, 300]) : random.integer(3));
  const path = () => `/${random.pick(names)}${"/a".repeat(depth())}`;
  const accountId = () => 1 + random.integer(readCounter(world.tables, "id:user"));
  const commentId = () => Math.max(1, readCounter(world.tables, "id:comment") - random.integer(2));
  const email = () => random.pick([...emails, ...emails, ...guestEmails]);
  const bucket = () => random.pick(["vault", "vault", "shared"]);
  const key = () => (random.chance(0.5) ? "a" : "a/".repeat(depth()) + random.pick(names));
  const versionId = () => (subject.versions.length > 0 ? random.pick(subject.versions).versionId : 1);
  return {
    userId: () => userId,
    entryId: () => subject.entryId,
    entryIds: () => pickEntry(isNearTop).entryId,
    parentId: folderId,
    targetParentId: folderId,
    folderId,
    name,
    targetName: name,
    clientName: name,
    pieceName: () => "a",
    path,
    parentPath: path,
    targetParentPath: path,
    bucket,
    sourceBucket: bucket,
    key,
    sourceKey: key,
    versionId,
    sourceVersionId: versionId,
    linkId: accountId,
    visitorsMax: () => random.integer(3),
    groupId: accountId,
    teamId: accountId,
    heirId: accountId,
    requesterId: accountId,
    accountId,
    addedIds: accountId,
    removedIds: accountId,
    granteeId: () => 0,
    granteeNames: email,
    granteeName: email,
    guestEmails: () => random.pick(guestEmails),
    email: () => random.pick(guestEmails),
    receiverName: email,
    managerName: email,
    heirEmail: email,
    teamFolderId: () => pickEntry(({ depth: level }) => level === 0).entryId,
    uploadId: () => random.pick(uploadIds),
    clientId: () => 7,
    conflict: () => random.pick([1, 2, 2, 2, 3, 4]),
    role: () => 1 + random.integer(5),
    commentId,
    ...rewindReferences({ random, world, userId }, folderId, accountId),
    threadId: () => (random.chance(0.5) ? 0 : commentId()),
    mentionedUserIds: accountId,
  };
}

/** Returns the values for the commands that start, undo and cancel rewinds. */
function rewindReferences(
  { random, world, userId }: Pick<Source, "random" | "world" | "userId">,
  folderId: () => number,
  accountId: () => number,
): ValuesByName {
  return {
    rewindId: () => readCounter(world.tables, "id:rewind"),
    terms: () => ({
      entryId: folderId(),
      fromMs: world.atMs - random.pick([3, 20, 100]),
      toMs: 0,
      changer: random.chance(0.5) ? { userId: random.pick([userId, accountId()]) } : undefined,
      keepsNew: random.chance(0.2),
    }),
  };
}

/** Returns values for the fields that do not refer to rows in the tables. */
function plainValuesByName({ random, world }: Source): ValuesByName {
  return {
    ifRevision: () => 0,
    sha256: () => new Uint8Array(32),
    tokenSha256: () => random.bytes(32),
    passwordHash: () => "",
    metadata: () => new Uint8Array(0),
    inlineContent: () => new Uint8Array(0),
    sizeBytes: () => 1500,
    partSizeBytes: () => 2048,
    lengthBytes: () => 1500,
    etag: () => "a",
    appPasswordSha256: () => new Uint8Array(0),
    part: () => 0,
    segment: () => 0,
    number: () => 1,
    writeId: () => 1,
    value: () => "v".repeat(random.pick([1, 200, 20_000])),
    expiresAtMs: () => random.pick([0, world.atMs + dayMs / 8, world.atMs + dayMs]),
    uploadBytesMax: () => 0,
    replacedBeforeMs: () => world.atMs,
    retainUntilMs: () => world.atMs + random.pick([dayMs, 100_000 * dayMs]),
    retentionMode: () => random.pick(["GOVERNANCE", "COMPLIANCE"]),
    defaultMode: () => random.pick(["GOVERNANCE", "COMPLIANCE"]),
    timeoutSeconds: () => 600,
    token: () => "urn:lock",
    configuration: () => {
      const rule = { id: "a", isEnabled: true, filterForm: 0, tags: [], prefix: random.pick(names), expirationDays: 1 };
      return { rules: [rule], transitionMinimumSize: "" };
    },
    bucketName: () => random.pick(["vault", "shared"]),
    readPatterns: () => random.pick(["*", "a/*", "b"]),
  };
}

function valueByType(field: DescField, source: Source): unknown {
  const { random } = source;
  if (field.message !== undefined) return randomFields(field.message, source);
  if (field.enum !== undefined) return random.pick(field.enum.values).number;
  if (field.scalar === ScalarType.BOOL) return random.chance(0.4);
  if (field.scalar === ScalarType.STRING) return random.pick(names);
  if (field.scalar === ScalarType.BYTES) return random.chance(0.5) ? random.bytes(32) : encodeUtf8("x");
  return random.pick([0, 0, 1, 2, 2 ** 31 - 1]);
}
