import type { LinkPrincipal } from "@holdfast/base";
import { expect, test } from "vitest";
import { DomainWorld } from "../../../testing/domain-world.ts";
import { decide } from "../../features.ts";
import type { CommandOf, DomainCommand } from "../../kernel/commands.ts";
import { orderedCount } from "../../store/ordered-index.ts";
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
  const asVisitor = (visitorId: number, command: DomainCommand): number | string => {
    const who: LinkPrincipal = { kind: "link", linkId, entryId, role, visitorId, passwordRevision: 0, senderName: "" };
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
