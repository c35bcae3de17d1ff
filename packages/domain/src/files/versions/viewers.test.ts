import { asAccount, roles } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { expect, test } from "vitest";
import { commitFile, DomainWorld } from "../../testing/domain-world.ts";

test.each([
  ["a viewer gets only the current version", roles.viewer],
  ["an editor gets the history", roles.editor],
])("%s, by every query", (_name, role) => {
  const world = new DomainWorld();
  const [{ userId }, bob] = [world.user(), world.user("bob@example.org")];
  const bucket = "data";
  const folderId = world.must({ kind: "createBucket", userId, bucket }).entryId;
  world.must({ kind: "setVersioning", userId, bucket, versioning: {} });
  const save = (name: string, byte: number) => {
    const content = { sizeBytes: 1, inlineContent: Uint8Array.of(byte) };
    const { entryId, versionId } = world.must(
      commitFile({ userId, parentId: folderId, name, conflict: ConflictPolicy.REPLACE, ...content }),
    );
    return { entryId: BigInt(entryId), versionId: BigInt(versionId) };
  };
  const [old, current, hidden] = [save("file", 1), save("file", 2), save("hidden", 3)];
  world.must({ kind: "deleteObjects", userId, bucket, objects: [{ key: "hidden" }] });
  world.must({ kind: "setShares", userId, entryId: folderId, granteeIds: [bob.userId], granteeNames: [], role });
  const collaborator = asAccount(bob.userId, folderId);
  const hasHistory = role === roles.editor;
  const object = (key: string, { versionId }: typeof old) => ({ bucket, key, versionId: String(versionId) });

  const pastRequests = [
    () => world.ask(collaborator, "getFileLayout", old),
    () => world.ask(collaborator, "getFileLayout", hidden),
    () => world.ask(collaborator, "getTree", { versionIds: [current.versionId, old.versionId], isCheck: true }),
    () => world.ask(collaborator, "getObject", object("file", old)),
    () => world.ask(collaborator, "getObject", object("hidden", hidden)),
    () => world.ask(collaborator, "getObject", { bucket, key: "hidden" }),
  ];
  for (const request of pastRequests)
    if (hasHistory) expect(request).not.toThrow();
    else expect(request).toThrow(expect.objectContaining({ kind: "notFound" }));
  expect(world.ask(collaborator, "listVersions", { entryId: old.entryId }).versions).toHaveLength(hasHistory ? 2 : 1);
  expect(world.ask(collaborator, "listVersions", old).versions).toMatchObject(
    hasHistory ? [{ versionId: old.versionId }] : [],
  );
  expect(world.ask(collaborator, "listObjectVersions", { bucket, limit: 9 }).versions).toHaveLength(hasHistory ? 4 : 1);
  const below = { bucket, limit: 9, after: "file", afterVersionId: String(current.versionId) };
  expect(world.ask(collaborator, "listObjectVersions", below).versions).toHaveLength(hasHistory ? 3 : 0);

  expect(world.ask(collaborator, "getFileLayout", current).inlineContent).toEqual(Uint8Array.of(2));
  expect(world.ask(collaborator, "getObject", object("file", current)).sizeBytes).toBe(1n);
  expect(world.ask(collaborator, "getFileLayout", { ...old, isContinuing: true }).inlineContent).toEqual(
    Uint8Array.of(1),
  );
});
