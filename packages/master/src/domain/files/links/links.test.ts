import type { LinkPrincipal } from "@holdfast/base";
import { expect, test } from "vitest";
import { fingerprintOf, isSameRequest } from "../../../application/request-fingerprint.ts";
import { DomainWorld, startUpload } from "../../../testing/domain-world.ts";
import { decide } from "../../features.ts";
import type { CommandOf, DomainCommand } from "../../kernel/commands.ts";
import { orderedCount } from "../../store/ordered-index.ts";
import { decideExpireUploads } from "../uploads/decide.ts";
import { unfinishedTable } from "../uploads/state.ts";
import { decideRemoveOrphanedLinks } from "./decide.ts";
import { goneLinkedEntriesSet, linksSet, linkTokensSet, visitsOf } from "./state.ts";

const visit = { kind: "recordLinkVisit", isTransfer: true, ip: "", client: "", originId: 0 } as const;

/** An account with a folder, and a link to that. */
function linked(settings: Partial<CommandOf<"createLink">> = {}) {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  const entryId = world.folder(userId, rootId, "Trips");
  const plain = { isUploadOnly: false, passwordHash: "", expiresAtMs: 0, visitorsMax: 0, uploadBytesMax: 0 };
  const tokens = () => ({ tokenSha256: world.token(), sealedToken: Uint8Array.of(1) });
  const another = () => ({ kind: "createLink", userId, entryId, ...plain, ...tokens(), ...settings }) as const;
  const { linkId = 0 } = world.must(another());
  const role = settings.isUploadOnly === true ? "uploader" : "viewer";
  /** The number of events, or the kind of the refusal. */
  const asVisitor = (visitorId: number, command: DomainCommand, through = linkId): number | string => {
    const who: LinkPrincipal = {
      kind: "link",
      linkId: through,
      entryId,
      role,
      visitorId,
      passwordRevision: 0,
      senderName: "",
    };
    const result = decide(world.tables, command, who, world.context);
    return result.ok ? world.apply(result.value) : result.error.kind;
  };
  return { world, userId, entryId, linkId, another, asVisitor };
}

test("line 13: a place lasts for 12 hours", () => {
  const { world, asVisitor } = linked({ visitorsMax: 1 });
  expect([asVisitor(1, visit), asVisitor(2, visit)]).toEqual([1, "notFound"]);
  world.atMs += 11.9 * 3_600_000;
  expect(asVisitor(1, visit)).toBe(0);
  world.atMs += 0.2 * 3_600_000;
  expect(asVisitor(1, visit)).toBe("notFound");
});

test("a crowd is let in, and fills neither the log nor the list of visits", () => {
  const { world, linkId, asVisitor } = linked();
  const eventCounts = Array.from({ length: 60 }, (_, position) => asVisitor(position + 1, visit));
  expect(eventCounts.join("")).toBe("1".repeat(50) + "0".repeat(10));
  world.atMs += 600_000;
  expect([asVisitor(61, visit), visitsOf(world.tables, linkId).length]).toEqual([1, 50]);
});

test("line 18: visitors leave the owner half of the files and folders that the account may have", () => {
  const { world, userId, entryId, asVisitor } = linked({ isUploadOnly: true });
  world.must({ kind: "changeUser", userId, entriesMax: 6 });
  const folder = {
    kind: "createFolder",
    userId: 0,
    parentId: entryId,
    name: "a",
    keepExisting: false,
    modifiedAtMs: 0,
  } as const;
  expect([1, 2, 3, 4].map((visitorId) => asVisitor(visitorId, folder))).toEqual([2, 2, 2, "quotaExceeded"]);
});

test("an entry has at most 20 links, which go in steps when it is deleted permanently", () => {
  const { world, userId, entryId, linkId, another, asVisitor } = linked();
  for (let count = 1; count < 20; count++) world.must(another());
  expect(world.run(another())).toBe("precondition");
  asVisitor(1, visit);
  world.must({ kind: "purgeEntry", userId, entryId });
  expect(asVisitor(1, visit)).toBe("notFound");
  expect([1, 2, 3].map(() => world.apply(decideRemoveOrphanedLinks(world.tables, 15)))).toEqual([15, 5, 0]);
  const sets = [linksSet(0), linksSet(entryId), linkTokensSet, goneLinkedEntriesSet];
  expect([...sets.map((set) => orderedCount(world.tables, set)), visitsOf(world.tables, linkId).length]).toEqual([
    0, 0, 0, 0, 0,
  ]);
});

/** Two upload-only links of one folder, whose owner has a quota of 100 bytes and may have 3 unfinished uploads. */
function twoInboxes() {
  const { world, userId, entryId, linkId, another, asVisitor } = linked({ isUploadOnly: true });
  const { linkId: otherId = 0 } = world.must(another());
  world.must({ kind: "changeUser", userId, quotaBytes: 100, uploadsMax: 3 });
  const send = (through: number, command: DomainCommand) => {
    const result = asVisitor(1, command, through);
    return typeof result === "number" ? "ok" : result;
  };
  /** Upload `number` goes through one link if it is odd, and otherwise through the other. */
  const uploadOf = (number: number) => {
    const [uploadId, through] = [String(number).repeat(32), number % 2 === 1 ? linkId : otherId];
    const part = { kind: "storeUploadPart", userId: 0, uploadId, sha256: new Uint8Array(32) } as const;
    return {
      start: () => send(through, startUpload({ uploadId, parentId: entryId })),
      store: (position: number, lengthBytes: number) =>
        send(through, { ...part, part: position, lengthBytes, chunks: world.written(lengthBytes) }),
    };
  };
  return { world, userId, entryId, uploadOf };
}

test("line 18: the unfinished uploads of all links of an owner share one bound, which follows a transfer", () => {
  const { world, userId, entryId, uploadOf } = twoInboxes();
  expect([1, 2, 3, 4].map((number) => uploadOf(number).start())).toEqual(["ok", "ok", "ok", "quotaExceeded"]);
  expect([uploadOf(1).store(0, 60), uploadOf(2).store(0, 41), uploadOf(2).store(0, 40)]).toEqual([
    "ok",
    "quotaExceeded",
    "ok",
  ]);

  const { userId: heirId } = world.user("heir@example.org");
  world.must({ kind: "changeUser", userId: heirId, quotaBytes: 70 });
  world.must({ kind: "offerTransfer", userId, entryId, receiverName: "heir@example.org", keptRole: 0 });
  world.must({ kind: "acceptTransfer", userId: heirId, entryId });
  expect([uploadOf(1).store(1, 11), uploadOf(1).store(1, 10)]).toEqual(["quotaExceeded", "ok"]);
  expect([userId, heirId].map((id) => world.tables.get(unfinishedTable, [id])?.linkBytes)).toEqual([40, 70]);
});

test.each(["purgeEntry", "endAccountShares"] as const)("links that end by %s free their unfinished uploads", (kind) => {
  const { world, userId, entryId, uploadOf } = twoInboxes();
  expect([uploadOf(1).start(), uploadOf(1).store(0, 60)]).toEqual(["ok", "ok"]);
  expect(world.tables.get(unfinishedTable, [userId])).toMatchObject({ linkBytes: 60, linkUploadCount: 1 });
  world.must(kind === "purgeEntry" ? { kind, userId, entryId } : { kind, accountId: userId });
  world.apply(decideRemoveOrphanedLinks(world.tables, 15));
  world.apply(decideExpireUploads(world.tables, { atMs: world.atMs, costMax: 15 }));
  expect(world.tables.get(unfinishedTable, [userId])).toBeUndefined();
});

test("a request with other limits is no retry", () => {
  const { linkId, another } = linked();
  const sameness = (first: CommandOf<"createLink" | "updateLink">) =>
    [{}, { expiresAtMs: 1 }, { visitorsMax: 1 }, { uploadBytesMax: 1 }].map((change) =>
      isSameRequest(fingerprintOf(first), fingerprintOf({ ...first, ...change })),
    );
  expect(sameness(another())).toEqual([true, false, false, false]);
  expect(sameness({ kind: "updateLink", linkId })).toEqual([true, false, false, false]);
});
