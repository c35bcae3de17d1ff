import { recentVersionsMax } from "@holdfast/base";
import { beforeEach, describe, expect, it } from "vitest";
import { usedBytes } from "../../changes/checks/quota.ts";
import type { CommandOf, CommandOutcome, DomainCommand } from "../../kernel/commands.ts";
import { usersSet, usersTable } from "../../kernel/users.ts";
import { orderedCount } from "../../store/ordered-index.ts";
import { commitFile, createUser, DomainWorld, moveEntry, startUpload } from "../../testing/domain-world.ts";
import { unindexVersions } from "../../testing/unindex-versions.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { decideAdoptTrash } from "./remove-user.ts";
import { sessionsSet } from "./state.ts";

const passwordHash = "$argon2id$v=19$m=1,t=1,p=1$c2FsdA$bmV3";
const hourMs = 3_600_000;
let world: DomainWorld;

beforeEach(() => {
  world = new DomainWorld();
});

function invite(change: Partial<CommandOf<"inviteUser">> = {}): DomainCommand {
  return {
    kind: "inviteUser",
    email: "eva@example.org",
    name: " Eva Lind ",
    isAdmin: false,
    quotaBytes: 5000,
    tokenSha256: world.token(),
    lifetimeMs: hourMs,
    ...change,
  };
}

function accept(tokenSha256: Uint8Array): CommandOutcome | string {
  return world.run({ kind: "setPasswordByLink", tokenSha256, passwordHash });
}

function startSession(userId: number): CommandOutcome | string {
  const tokenSha256 = world.token();
  const session = { tokenSha256, userId, channel: "cli", lifetimeMs: 1000, client: "", address: "" };
  return world.run({ kind: "startSession", ...session, successfulAttempts: [] });
}

it("a forced password keeps the role and the sign-in codes of the account", () => {
  const { userId } = world.must(createUser({ isAdmin: true, channels: ["email"] }));
  world.must(createUser({ isForced: true, isAdmin: false, channels: [], passwordHash }));
  expect(world.tables.get(usersTable, [userId])).toMatchObject({ passwordHash, isAdmin: true, channels: ["email"] });
});

describe("an invitation", () => {
  it("keeps its name, role and quota when it is renewed, unless they are given", () => {
    const { userId } = world.must(invite({ isAdmin: true }));
    world.must(invite({ name: "", quotaBytes: 0 }));
    expect(world.tables.get(usersTable, [userId])).toMatchObject({ name: "Eva Lind", isAdmin: true, quotaBytes: 5000 });
    world.must(invite({ name: "Eva", quotaBytes: 7 }));
    expect(world.tables.get(usersTable, [userId])).toMatchObject({ name: "Eva", quotaBytes: 7 });
  });

  it("is refused for an account that has no password but has files, even if they are in the trash", () => {
    const { userId } = world.must(invite());
    const entryId = world.file(userId, world.tables.get(usersTable, [userId])?.rootEntryId ?? 0, "recovered");
    expect(world.run(invite())).toBe("nameTaken");
    world.must({ kind: "trashEntry", entryId, userId, onlyIfEmpty: false });
    expect(world.run(invite())).toBe("nameTaken");
  });

  it("stops working once the user has signed in by another method", () => {
    const tokenSha256 = world.token();
    startSession(world.must(invite({ tokenSha256 })).userId);
    expect(accept(tokenSha256)).toBe("denied");
  });
});

describe("a link", () => {
  it("lets an invited user set a password, and works only once", () => {
    const tokenSha256 = world.token();
    const { userId } = world.must(invite({ email: " Eva@Example.org", tokenSha256 }));
    const settings = { email: "eva@example.org", name: "Eva Lind", quotaBytes: 5000, passwordHash: "" };
    expect(world.tables.get(usersTable, [userId])).toMatchObject(settings);
    expect(accept(world.token())).toBe("denied");
    expect(accept(tokenSha256)).toEqual({ userId });
    expect(world.tables.get(usersTable, [userId])).toMatchObject({ ...settings, passwordHash });
    expect(accept(tokenSha256)).toBe("denied");
    expect(world.run(invite())).toBe("nameTaken");
  });

  it("is not renewed for an account that is in use without a password", () => {
    const { userId } = world.must(invite());
    world.must(invite());
    startSession(userId);
    expect(world.run(invite())).toBe("nameTaken");
  });

  it("stops working when it expires, when it is replaced, or when the password changes", () => {
    const tokens = [world.token(), world.token(), world.token(), world.token()] as const;
    const { userId } = world.must(invite({ tokenSha256: tokens[0] }));
    world.must(invite({ tokenSha256: tokens[1] }));
    expect(accept(tokens[0])).toBe("denied");
    const reset = (tokenSha256: Uint8Array): DomainCommand => {
      return { kind: "issuePasswordLink", userId, tokenSha256, lifetimeMs: hourMs, isHanded: false };
    };
    world.must(reset(tokens[2]));
    world.atMs += hourMs;
    expect(accept(tokens[1])).toBe("denied");
    world.must(reset(tokens[3]));
    world.must({ kind: "changePassword", userId, passwordHash, keepTokenSha256: new Uint8Array(0) });
    expect(accept(tokens[3])).toBe("denied");
  });

  it("from an administrator is not replaced by a reset link, which anyone can request", () => {
    const { userId } = world.user();
    const [handed, sent] = [world.token(), world.token()];
    world.must({ kind: "issuePasswordLink", userId, tokenSha256: handed, lifetimeMs: hourMs, isHanded: true });
    world.must({ kind: "issuePasswordLink", userId, tokenSha256: sent, lifetimeMs: hourMs, isHanded: false });
    expect([accept(handed), accept(sent)]).toEqual([{ userId }, "denied"]);
  });

  it("stops working when the account's address changes, because it was sent to the former one", () => {
    const { userId } = world.user();
    const tokenSha256 = world.token();
    world.must({ kind: "issuePasswordLink", userId, tokenSha256, lifetimeMs: hourMs, isHanded: false });
    world.must({ kind: "changeUser", userId, email: "new@example.org" });
    expect(accept(tokenSha256)).toBe("denied");
  });

  it("signs the account out everywhere, and does not work for a disabled account", () => {
    const { userId } = world.user();
    startSession(userId);
    const tokenSha256 = world.token();
    const link = { kind: "issuePasswordLink", userId, tokenSha256, lifetimeMs: hourMs, isHanded: false } as const;
    world.must(link);
    world.must({ kind: "changeUser", userId, isDisabled: true });
    expect(accept(tokenSha256)).toBe("denied");
    expect(world.run(link)).toBe("denied");
    world.must({ kind: "changeUser", userId, isDisabled: false });
    startSession(userId);
    expect(accept(tokenSha256)).toEqual({ userId });
    expect(orderedCount(world.tables, sessionsSet(userId))).toBe(0);
  });
});

describe("an account", () => {
  it("changes only in the given fields, and is signed out when its rights change", () => {
    const { userId } = world.must(createUser());
    world.must(createUser({ email: "root@example.org", isAdmin: true }));
    startSession(userId);
    world.must({ kind: "changeUser", userId, name: "Ann", quotaBytes: 7 });
    expect(orderedCount(world.tables, sessionsSet(userId))).toBe(1);
    world.must({ kind: "changeUser", userId, isAdmin: true });
    expect(world.tables.get(usersTable, [userId])).toMatchObject({ name: "Ann", quotaBytes: 7, isAdmin: true });
    expect(orderedCount(world.tables, sessionsSet(userId))).toBe(0);
    startSession(userId);
    world.must({ kind: "endUserSessions", userId });
    expect(orderedCount(world.tables, sessionsSet(userId))).toBe(0);
    expect(world.tables.get(usersTable, [userId])?.lastSignInAtMs).toBeGreaterThan(0);
    expect(world.run({ kind: "changeUser", userId, name: "a\nb" })).toBe("invalidArgument");
    expect(world.run({ kind: "changeUser", userId: 99 })).toBe("notFound");
  });

  it("keeps its role if it is the last administrator who can sign in", () => {
    const { userId } = world.must(createUser({ isAdmin: true }));
    const attempts: readonly DomainCommand[] = [
      { kind: "changeUser", userId, isAdmin: false },
      { kind: "changeUser", userId, isDisabled: true },
      { kind: "disableUser", userId },
    ];
    const other = world.must(createUser({ email: "bob@example.org", isAdmin: true })).userId;
    world.must({ kind: "changeUser", userId: other, isDisabled: true });
    const tokenSha256 = world.token();
    world.must(invite({ isAdmin: true, tokenSha256 }));
    expect(attempts.map((attempt) => world.run(attempt))).toEqual(attempts.map(() => "precondition"));
    accept(tokenSha256);
    expect(world.run({ kind: "disableUser", userId })).toEqual({ userId });
  });
});

describe("a quota", () => {
  it("counts older versions and the trash, and does not affect files that are already stored", () => {
    const { userId, rootId } = world.user();
    const store = (name: string, sizeBytes: number): CommandOutcome | string => {
      const content = { inlineContent: new Uint8Array(sizeBytes), sizeBytes };
      return world.run(commitFile({ userId, parentId: rootId, name, conflict: 2, ...content }));
    };
    world.must({ kind: "changeUser", userId, quotaBytes: 1000 });
    store("a", 600);
    // The last version of each day is not deleted to free up space.
    world.atMs += 24 * hourMs;
    expect(store("a", 401)).toBe("quotaExceeded");
    expect(store("a", 400)).toMatchObject({ name: "a" });
    expect(store("b", 1)).toBe("quotaExceeded");
    const { entryId } = world.must(commitFile({ userId, parentId: rootId, name: "empty" }));
    expect(usedBytes(world.tables, userId)).toBe(1000);
    world.must({ kind: "changeUser", userId, quotaBytes: 10 });
    world.must({ kind: "trashEntry", entryId, userId, onlyIfEmpty: false });
    expect(store("b", 1)).toBe("quotaExceeded");
  });

  it("refuses an upload before it starts, or as soon as it becomes too large", () => {
    const { userId, rootId: parentId } = world.user();
    world.must({ kind: "changeUser", userId, quotaBytes: 2000 });
    expect(world.run(startUpload({ userId, parentId, sizeBytes: 2001 }))).toBe("quotaExceeded");
    const { uploadId } = startUpload({ userId, parentId }) as CommandOf<"startUpload">;
    world.must(startUpload({ userId, parentId }));
    const storePart = (part: number): CommandOutcome | string => {
      const [chunks, sha256] = [world.written(1024), new Uint8Array(32).fill(part)];
      return world.run({ kind: "storeUploadPart", uploadId, userId, part, chunks, lengthBytes: 1024, sha256 });
    };
    expect([storePart(0), storePart(0), storePart(1)]).toEqual([{}, {}, "quotaExceeded"]);
  });

  it("is checked again at the end of an upload, which can be committed once there is enough space", () => {
    const { userId, rootId: parentId } = world.user();
    world.must({ kind: "changeUser", userId, quotaBytes: 1024 });
    const commit = sendParts({ userId, parentId, name: "a" });
    world.must(commitFile({ userId, parentId, name: "b", inlineContent: new Uint8Array(1), sizeBytes: 1 }));
    expect(world.run(commit)).toBe("quotaExceeded");
    world.must({ kind: "changeUser", userId, quotaBytes: 1025 });
    expect(world.run(commit)).toMatchObject({ name: "a" });
  });

  it("does not count the old version that an upload will cause to be deleted", () => {
    const { userId, rootId: parentId } = world.user();
    const file = { userId, parentId, name: "a", conflict: 2 } as const;
    world.must({ kind: "changeUser", userId, quotaBytes: recentVersionsMax * 1024 });
    for (let count = 0; count < recentVersionsMax; count++)
      world.must(commitFile({ ...file, inlineContent: new Uint8Array(1024).fill(count), sizeBytes: 1024 }));
    // Otherwise these versions would be deleted to free up space for a new file.
    unindexVersions(world.tables, parentId + 1);
    expect(world.run(startUpload({ ...file, conflict: 3, sizeBytes: 1024 }))).toBe("quotaExceeded");
    expect(world.run(sendParts(file))).toMatchObject({ name: "a" });
  });
});

/** Uploads 1024 bytes, and returns the command that commits them. */
function sendParts(file: Pick<CommandOf<"startUpload">, "userId" | "parentId" | "name">): DomainCommand {
  const start = startUpload({ ...file, sizeBytes: 1024 }) as CommandOf<"startUpload">;
  const upload = { uploadId: start.uploadId, userId: file.userId, sha256: new Uint8Array(32) };
  world.must(start);
  world.must({ kind: "storeUploadPart", ...upload, part: 0, chunks: world.written(1024), lengthBytes: 1024 });
  return { kind: "commitUpload", partSha256s: [], ...upload, sizeBytes: 1024 };
}

describe("a deleted account", () => {
  const remove = (userId: number, heirId: number): CommandOutcome | string =>
    world.run({ kind: "removeUser", userId, heirId });

  it("passes its files to the new owner as a folder, and its trash to the new owner's trash", () => {
    const [ann, bob] = [world.user(), world.user("bob@example.org")];
    const fileId = world.file(ann.userId, world.folder(ann.userId, ann.rootId, "f"), "a");
    const trashedId = world.file(ann.userId, ann.rootId, "b");
    world.must({ kind: "trashEntry", entryId: trashedId, userId: ann.userId, onlyIfEmpty: false });
    world.must({ kind: "changeUser", userId: ann.userId, name: "Ann / Sales" });
    expect([remove(ann.userId, 0), remove(ann.userId, ann.userId), remove(ann.userId, 99)]).toEqual([
      "precondition",
      "invalidArgument",
      "notFound",
    ]);
    expect(remove(ann.userId, bob.userId)).toEqual({ entryId: ann.rootId, name: "Files of Ann Sales" });
    const rename = (entryId: number, userId: number, targetName: string): CommandOutcome | string =>
      world.run(moveEntry({ entryId, userId, targetName }));
    expect(rename(fileId, ann.userId, "c")).toBe("notFound");
    expect(rename(fileId, bob.userId, "c")).toMatchObject({ name: "c" });
    const restore = (): CommandOutcome | string =>
      world.run({ kind: "restoreEntry", entryId: trashedId, userId: bob.userId, targetParentId: 0 });
    expect(restore()).toBe("notFound");
    expect(world.apply(decideAdoptTrash(world.tables, 10))).toBe(1);
    expect(restore()).toMatchObject({ name: "b" });
    expect(world.run(createUser())).not.toEqual({ userId: ann.userId, entryId: ann.rootId });
  });

  it("changes few rows even if it had 5,000 folders, and its new owner can be deleted too", () => {
    const [ann, bob, cat] = ["ann", "bob", "cat"].map((name) => world.user(`${name}@example.org`)) as [
      ReturnType<DomainWorld["user"]>,
      ReturnType<DomainWorld["user"]>,
      ReturnType<DomainWorld["user"]>,
    ];
    for (let count = 0; count < 5_000; count++) world.folder(ann.userId, ann.rootId, `f${count}`);
    const fileId = world.file(ann.userId, ann.rootId, "a");
    world.largestBatchRows = 0;
    remove(ann.userId, bob.userId);
    remove(bob.userId, cat.userId);
    expect(world.largestBatchRows).toBeLessThan(30);
    expect(usedBytes(world.tables, cat.userId)).toBe(1);
    expect(world.run({ kind: "purgeEntry", entryId: fileId, userId: cat.userId })).toEqual({ entryId: fileId });
  });

  it("leaves no rows behind if it never had files", () => {
    const { userId, rootId } = world.user();
    expect(remove(userId, 0)).toEqual({});
    expect(world.tables.get(entryTable, [rootId])).toBeUndefined();
    expect(orderedCount(world.tables, usersSet)).toBe(0);
  });
});

it.each(["'q@example.org'", "(b@example.org)", "mailto:m@example.org", "d@example.org.", "f@#", "z\u200b@example.org"])(
  "an invitation to the badly pasted address %s is refused",
  (email) => {
    const cluster = new DomainWorld();
    const invitation = {
      kind: "inviteUser",
      name: "",
      isAdmin: false,
      quotaBytes: 0,
      tokenSha256: cluster.token(),
      lifetimeMs: 1000,
    } as const;
    expect(() => cluster.must({ ...invitation, email })).toThrow("invalidArgument");
    cluster.must({ ...invitation, email: "o'neil+files@nas" });
  },
);
