/** Sends a long random sequence of commands from hostile senders, and checks the rules of `rules.ts` after each. */
import { asAccount, must, roles } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import { createSeededRandom, type SeededRandom } from "@holdfast/runtime/sim";
import { readLink } from "../../src/changes/sharing/link-access.ts";
import { decodeBatch, encodeBatch } from "../../src/event-codec/event-codec.ts";
import { controllerRules, decide, decideStep, evolveBatch, rulesOfCommand } from "../../src/features.ts";
import type { Changer } from "../../src/kernel/changer.ts";
import type { DomainCommand } from "../../src/kernel/commands.ts";
import type { DomainEvent } from "../../src/kernel/events.ts";
import { readCounter } from "../../src/kernel/state.ts";
import { usersTable } from "../../src/kernel/users.ts";
import { pendingRequest } from "../../src/sharing/access-requests/pending.ts";
import { requestsBy } from "../../src/sharing/access-requests/state.ts";
import { DecodedRows } from "../../src/store/decoded-rows.ts";
import type { Tables } from "../../src/store/tables.ts";
import { checkRow } from "../../src/testing/check-row.ts";
import { DomainWorld } from "../../src/testing/domain-world.ts";
import { roleOn, takeCensus, userIds, type Census } from "./census.ts";
import { collectionSubject, createCollectionCheck, drawCollection } from "./collection-rules.ts";
import { createCommentCheck } from "./comment-rules.ts";
import { checkEditorLinks } from "./link-rules.ts";
import { checkVaults, createRestrictedPathCheck } from "./path-rules.ts";
import { createPublicCheck } from "./public-rules.ts";
import { commandKinds, emails, guestEmails, identifiersOf, randomCommand } from "./random-command.ts";
import { checkCopies, checkRestrictedChanges, checkRestrictedViews } from "./restriction-rules.ts";
import { checkAccess, checkData, checkExposure, checkGuests, checkLimits, type Sender } from "./rules.ts";
import { createShareCheck } from "./share-rules.ts";

/** The stack size of the restarted master, in calls. It is far smaller than the depth of the deepest tree. */
const stackFramesMax = 60;
/** Rows that one log entry may change. */
const batchRowsMax = 3000;

/** Half of the commands are of these kinds, which create the state that the other commands attack. */
const frequentKinds = [
  ...Array.from({ length: 5 }, () => "commitFile"),
  ...Array.from({ length: 4 }, () => "moveEntry"),
  ...["createFolder", "createFolder", "trashEntry", "restoreEntry", "copyEntry", "setShares", "createLink"],
  ...["deleteObjects", "copyObject", "setObjectLock", "acceptTransfer", "addComment"],
  ...["startRewind", "undoRewind", "setObjectAcl", "inviteGuests", "setRestriction"],
  ...["addToCollection", "addToCollection", "createCollectionLink", "grantCollection", "shareAlbum"],
  ...["removeFromCollection"],
  ...["requestAccess", "grantAccessRequest", "declineAccessRequest"],
  ...["addComment", "editComment", "deleteComment", "resolveThread", "resolveThread", "resolveThread"],
];

/** The gateway sends these only for administrators, or as part of its own work. */
function isAdministrative(command: DomainCommand, world: DomainWorld): boolean {
  const kinds = ["createTeamFolder", "appointManager", "removeTeamFolder", "removeAnyLink"];
  return kinds.includes(command.kind) || "unlimited" in rulesOfCommand(command).access(command, world.tables);
}

/** The accepted commands of a run, by kind. */
export type Coverage = Map<string, number>;

/** Runs the sequence of a seed. Throws at the first violation, and names the command that caused it. */
export function runHostileCommands(seed: number, commandCount: number, coverage: Coverage = new Map()): DomainWorld {
  const random = createSeededRandom(seed);
  const world = createWorld(random);
  const accepted = new Map<string, Accepted>();
  const checks = [checkLimits, checkAccess, checkExposure, checkGuests, checkData, createCommentCheck()];
  checks.push(checkRestrictedChanges, checkCopies, checkRestrictedViews, checkVaults);
  checks.push(createRestrictedPathCheck(world, () => coverage.set("a new folder at a restricted path", 1)));
  checks.push(createCollectionCheck((covered) => coverage.set(covered, 1)));
  const checkPublic = createPublicCheck(() => coverage.set("a read by an anonymous caller", 1));
  const shareCheck = createShareCheck((covered) => coverage.set(covered, 1));
  let before = takeCensus(world.tables);
  for (let number = 1; number <= commandCount; number++) {
    if (random.chance(0.03)) {
      world.atMs += 2 * 3_600_000;
      // Shares may have expired, which the checks of the next command must not mistake for its effect.
      runControllers(world, ["share-expiry", "carried-shares", "editor-shares"]);
      shareCheck.forgetRemoved(world);
      before = takeCensus(world.tables);
    }
    const { sender, command } = draw(random, world, before, accepted);
    try {
      const decided = decide(world.tables, command, sender.principal, world.context);
      if (!decided.ok || decided.value.events.length === 0) continue;
      coverage.set(command.kind, (coverage.get(command.kind) ?? 0) + 1);
      if (sender.principal.kind === "link" && command.kind === "addComment") coverage.set("addComment by a visitor", 1);
      if (sender.isAdministrator !== true)
        accepted.set(command.kind, { sender, identifiers: identifiersOf(command, decided.value.outcome) });
      world.actor = `user:${sender.userId}`;
      commit(world, decided.value.events);
      runControllers(world);
      const step = { world, sender, command, before, after: takeCensus(world.tables) };
      const [violation] = checks.flatMap((check) => [...check(step)]);
      if (violation !== undefined) throw new Error(violation);
      for (const linkViolation of checkEditorLinks(step, decided.value.events)) throw new Error(linkViolation);
      for (const exposure of checkPublic(step, decided.value.events)) throw new Error(exposure);
      for (const shareViolation of shareCheck.check(step, decided.value.events)) throw new Error(shareViolation);
      before = step.after;
    } catch (cause) {
      const request = JSON.stringify({ sender: sender.principal, command }, shorten);
      throw new Error(`Seed ${seed}, command ${number}: ${String(cause)}\n${request}`, { cause });
    }
  }
  return world;
}

function shorten(_key: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  return typeof value === "string" && value.length > 40 ? `${value.slice(0, 30)}... (${value.length})` : value;
}

/**
 * Ann shares two folders with the others and a guest, and one through a link. Cy manages a team folder. Both have
 * a restricted folder two levels down. "shared/c" is a Cryptomator vault. Some worlds begin with deep trees.
 */
function createWorld(random: SeededRandom): DomainWorld {
  const world = new DomainWorld();
  const isDeep = random.chance(0.3);
  const limits = { quotaBytes: isDeep ? 200_000 : random.pick([8000, 30_000]), entriesMax: isDeep ? 450 : 25 };
  const rootIds = emails.map((email) => world.user(email).rootId);
  for (const userId of userIds.slice(0, emails.length))
    world.must({ kind: "changeUser", userId, ...limits, uploadsMax: 2 });
  const share = (userId: number, entryId: number, granteeId: number, role: Role) =>
    world.must({ kind: "setShares", userId, entryId, granteeIds: [granteeId], granteeNames: [], role });
  for (const name of ["shared", "vault"]) {
    const folderId = world.folder(1, must(rootIds[0], "Ann has a root folder"), name);
    world.file(1, folderId, "a", random.bytes(40));
    for (const [granteeId, role] of [
      roles.editor,
      roles.manager,
      name === "vault" ? roles.viewer : roles.commenter,
    ].entries())
      share(1, folderId, granteeId + 2, role);
    const invitation = { granteeIds: [], granteeNames: [], guestEmails: guestEmails.slice(0, 1) };
    world.must({ kind: "inviteGuests", userId: 1, entryId: folderId, role: roles.editor, ...invitation });
    if (name === "vault") world.fold([{ kind: "versioningSet", entryId: folderId, hasObjectLock: true }]);
    const chain = { parentId: 0, parentPath: `/${name}${"/deep".repeat(140)}`, createParents: true, name: "b" };
    if (isDeep) world.must({ kind: "createFolder", userId: 1, ...chain, keepExisting: false, modifiedAtMs: 0 });
  }
  const team = { userId: 1, name: "Team", quotaBytes: limits.quotaBytes, managerName: "cy@example.org" };
  const { entryId: teamFolderId } = world.must({ kind: "createTeamFolder", ...team });
  const teamId = must(takeCensus(world.tables).byId.get(teamFolderId), "the team folder exists").ownerId;
  world.must({ kind: "changeTeamFolder", teamId, entriesMax: limits.entriesMax });
  for (const granteeId of [1, 2]) share(3, teamFolderId, granteeId, roles.editor);
  const entryId = must(
    takeCensus(world.tables).all.find(({ name }) => name === "shared"),
    "it exists",
  ).entryId;
  const link = { entryId, tokenSha256: world.token(), encryptedToken: new Uint8Array(0), allowsComments: true };
  const settings = { isUploadOnly: false, passwordHash: "", expiresAtMs: 0, visitorsMax: 0, uploadBytesMax: 0 };
  const created = decide(world.tables, { kind: "createLink", ...link, ...settings }, asAccount(1), world.context);
  world.fold(must(created.ok ? created.value : undefined, "Ann can create a link").events);
  world.must({ kind: "changeTeamFolder", teamId, editorsMayLink: random.chance(0.7) });
  world.file(3, teamFolderId, "a", random.bytes(40));
  for (const [managerId, topId] of [
    [1, entryId],
    [3, teamFolderId],
  ] as const) {
    const restrictedId = world.folder(managerId, world.folder(managerId, topId, "b"), "a");
    world.file(managerId, restrictedId, "a", random.bytes(40));
    world.fold([{ kind: "restrictionSet", entryId: restrictedId, isOn: true }]);
    share(managerId, restrictedId, 4, roles.editor);
  }
  world.file(1, world.folder(1, entryId, "c"), "vault.cryptomator");
  world.must({ kind: "createGroup", name: "Group" });
  return world;
}

/** The last accepted command of a kind. */
interface Accepted {
  readonly sender: Sender;
  readonly identifiers: Record<string, unknown>;
}

/**
 * Draws the next command and its sender. Many commands follow up on an accepted command, for example by adding a part
 * to its upload.
 */
function draw(random: SeededRandom, world: DomainWorld, census: Census, accepted: ReadonlyMap<string, Accepted>) {
  for (;;) {
    const kind = random.pick(random.chance(0.5) ? frequentKinds : commandKinds);
    const subject = subjectOf(kind);
    const related = subject === undefined ? [] : [...accepted].filter(([other]) => subjectOf(other) === subject);
    const earlier = related.length > 0 && random.chance(0.8) ? random.pick(related)[1] : undefined;
    const sender =
      (random.chance(kind === "acceptTransfer" ? 0 : 0.7) ? earlier?.sender : undefined) ??
      drawSender(random, world, census, subject === commentSubject ? 0.4 : 0.05);
    const { userId } = sender;
    // The gateway does not let disabled or deleted accounts sign in.
    if (userId !== 0 && world.tables.get(usersTable, [userId])?.isDisabled !== false) continue;
    const visible = census.all.filter((entry) => userId === 0 || roleOn(entry, userId) > 0 || entry.isInTrash);
    const identifiers = kind.endsWith("AccessRequest")
      ? drawRequest(random, world)
      : {
          ...earlier?.identifiers,
          ...(collectionSubject.test(kind) && drawCollection(random, world, userId)),
          ...(kind === "addComment" && drawVisitedFile(random, census, sender)),
          ...(kind === "inviteGuests" && drawInvitation(random, world, visible)),
        };
    const command = randomCommand(kind, { random, world, census, userId, visible, identifiers });
    if (!isAdministrative(command, world)) return { command, sender };
    // Administrators are not hostile. They leave the limits alone, and always leave Ann's account in place.
    const isHarmful = /^change(User|Team)/.test(kind) || (/^(disable|remove)User$/.test(kind) && userId === 1);
    if (!isHarmful && random.chance(0.1))
      return { command, sender: { principal: asAccount(userId), userId, isRestricted: false, isAdministrator: true } };
  }
}

/** Returns the values that identify a pending access request, if there is one. */
function drawRequest(random: SeededRandom, { tables }: DomainWorld): Record<string, unknown> {
  const keys = userIds
    .flatMap((requesterId) => requestsBy(tables, requesterId).map(({ entryId }) => ({ requesterId, entryId })))
    .filter((key) => pendingRequest(tables, key) !== undefined);
  return keys.length > 0 ? random.pick(keys) : {};
}

/** Usually returns the values for a new thread on a file of the sender's link, which a random choice would rarely find. */
function drawVisitedFile(random: SeededRandom, { all }: Census, { principal }: Sender): Record<string, unknown> {
  if (principal.kind !== "link" || random.chance(0.3)) return {};
  const files = all.filter((one) => !one.isFolder && [one.entryId, one.parentId].includes(principal.entryId));
  return files.length === 0 ? {} : { entryId: random.pick(files).entryId, threadId: 0, versionId: 0 };
}

/** Usually returns the values for a short invitation to a team folder, whose editors may be allowed to send it. */
function drawInvitation(random: SeededRandom, world: DomainWorld, visible: Census["all"]): Record<string, unknown> {
  const ofTeams = visible.filter(({ ownerId }) => world.tables.get(usersTable, [ownerId])?.isTeam === true);
  if (ofTeams.length === 0 || random.chance(0.3)) return {};
  const terms = { role: roles.editor, expiresAtMs: world.atMs + random.pick([1, 20]) * 3_600_000 };
  return { entryId: random.pick(ofTeams).entryId, granteeNames: guestEmails[0], ...terms };
}

const commentSubject = /Comment|Thread/;
const subjects = [
  commentSubject,
  collectionSubject,
  /Multipart/,
  /Named|Piece/,
  /Upload/,
  /Object/,
  /Transfer/,
  /lock/i,
  /Link/,
  /AppPassword|S3Key/,
];

/** Commands about the same subject can continue each other. */
function subjectOf(kind: string): RegExp | undefined {
  return subjects.find((subject) => subject.test(kind));
}

/** Draws a sender: a session, a restricted app password (which may also be limited to a folder), or a link visitor. */
function drawSender(random: SeededRandom, world: DomainWorld, census: Census, linkChance: number): Sender {
  const userId = random.pick([1, 1, ...userIds]);
  const ids = Array.from({ length: readCounter(world.tables, "id:user") }, (_, position) => position + 1);
  const linkIds = ids.filter((id) => readLink(world.tables, id) !== undefined);
  const linkId = random.pick(linkIds.length > 0 ? linkIds : ids);
  const link = random.chance(linkChance) ? readLink(world.tables, linkId) : undefined;
  if (link !== undefined) {
    const { entryId, passwordRevision, isUploadOnly } = link;
    const ownRole = isUploadOnly ? "uploader" : "viewer";
    // Some visitors pretend to have come the other way: with a token instead of through S3, or the reverse.
    const role = (link.bucket !== undefined) === random.chance(0.9) ? "anonymous" : ownRole;
    // The visitor claims that the link allows comments and uploads, whether or not it does.
    const claims = { allowsComments: true, allowsUploads: true };
    const visitor = { visitorId: 1, senderName: "Kim", ...claims, commentAuthorId: random.pick([1, 2]) };
    const principal = { kind: "link", linkId, entryId, passwordRevision, role, ...visitor } as const;
    return { principal, userId: 0, isRestricted: true };
  }
  if (random.chance(0.5))
    return { principal: { ...asAccount(userId), mayLockObjects: random.chance(0.3) }, userId, isRestricted: false };
  const folderId = random.chance(0.1) ? (census.all.find(({ name }) => name === "shared")?.entryId ?? 0) : 0;
  return {
    principal: { ...asAccount(userId, folderId), restrictedWriterId: 100 + userId },
    userId,
    isRestricted: true,
  };
}

/** Runs the leader's background work until none is left. */
function runControllers(world: DomainWorld, names = [...controllerRules.keys()]): void {
  world.actor = "controller";
  for (let round = 0, isBusy = true; isBusy; round++) {
    if (round === 1000) throw new Error("the background work does not end");
    isBusy = false;
    for (const name of names) {
      const rules = must(controllerRules.get(name), "the controller is declared");
      const { events, changer } = decideStep(world.tables, rules, { atMs: world.atMs, isDiskLow: false });
      if (events.length > 0) commit(world, events, changer);
      isBusy ||= events.length > 0;
    }
  }
}

/** Applies events as a master that has just started would: from the bytes of the log, with no caches and a small stack. */
function commit(world: DomainWorld, events: readonly DomainEvent[], changer?: Changer): void {
  const { actor, atMs } = world;
  const entry = encodeBatch({ requestId: "", actor, changer, atMs, events, outcome: new Uint8Array(0), sequence: 1 });
  const rows = new DecodedRows(world.tables);
  evolveBatch(withSmallStack(rows), decodeBatch(entry), { index: world.history.length, atMs, actor });
  const changes = rows.changes();
  for (const change of changes) checkRow(change);
  if (changes.length > batchRowsMax) throw new Error(`one log entry changes ${changes.length} rows`);
  world.fold(events, "", changer);
}

/**
 * Wraps tables so that a write throws if the stack has grown by more than `stackFramesMax` frames since this function
 * was called. Counting frames is repeatable, whereas a real stack overflow depends on which functions V8 has optimised.
 */
function withSmallStack(tables: Tables): Tables {
  const framesMax = stackDepth() + stackFramesMax;
  let writeCount = 0;
  return {
    meter: tables.meter,
    get: (table, key) => tables.get(table, key),
    delete: (table, key) => tables.delete(table, key),
    set(table, key, value) {
      // Only some writes are checked, because inspecting the stack is slow and any relevant recursion writes many rows.
      if (++writeCount % 32 === 0 && stackDepth() > framesMax) throw new RangeError("the small stack has overflowed");
      tables.set(table, key, value);
    },
  };
}

function stackDepth(): number {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Object.assign(Error, { stackTraceLimit: 300, prepareStackTrace: (_: Error, frames: unknown[]) => frames.length });
  const depth = Number(new Error("stack depth").stack);
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return depth;
}
