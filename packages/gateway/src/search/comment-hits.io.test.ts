import { create } from "@bufbuild/protobuf";
import { IndexState, SearchRequestSchema } from "@holdfast/proto/drive/v1/drive";
import { SortKey } from "@holdfast/proto/master/v1/entries";
import { Role } from "@holdfast/proto/model/v1/model";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Requester } from "../fs/requester.ts";
import { readAuditLog } from "../testing/audit-log.ts";
import { startSearchingGateway, type SearchingGateway } from "../testing/searching-gateway.ts";
import { searchFiles } from "./search-files.ts";

let edge: SearchingGateway;
beforeAll(async () => {
  edge = await startSearchingGateway();
});
afterAll(async () => edge.stop());

test("a search finds each file with a matching comment once, between the names and the texts", async () => {
  const folderId = await edge.mkdir("Work");
  const requester = () => new Requester(edge.masters, edge.caller, edge.scope());
  const add = async (name: string, content: string, text?: string) => {
    const entryId = await edge.write(name, content, folderId);
    if (text !== undefined) await requester().execute("addComment", { entryId, text });
  };
  await add("kerning.txt", "other", "the kerning again");
  await add("a.txt", "kerning");
  await add("b.txt", "kerning", "Fix the kerning");
  await add("c.md", "other", "Kerning is off");
  const expected = ["kerning.txt", "c.md", "b.txt", "a.txt"];
  const { entries } = await edge.search({ text: "kerning" });
  expect(entries.map(({ entry, threadId }) => [entry?.name, threadId > 0n])).toEqual(
    expected.map((name) => [name, name === "c.md" || name === "b.txt"]),
  );
  expect(entries[1]?.excerpt).toMatchObject([{ text: "Kerning", isMatch: true }, { text: " is off" }]);

  const paged: unknown[] = [];
  for (let cursor = 0n; paged.length === 0 || cursor !== 0n;) {
    const page = await edge.search({ text: "kerning", limit: 1, cursor });
    paged.push(...page.entries.map(({ entry }) => entry?.name));
    cursor = page.cursor;
  }
  expect(paged).toEqual(expected);
  const sorted = await edge.search({ text: "kerning", order: { by: SortKey.NAME } });
  expect([sorted.entries.map(({ entry }) => entry?.name), sorted.totalCount]).toEqual([expected.toSorted(), 4]);
  expect(await edge.names("kerning *.md")).toEqual(["c.md"]);

  const request = create(SearchRequestSchema, { text: "fix kerning" });
  const withoutIndex = await searchFiles({ ...edge.gateway, indexer: undefined }, requester(), request);
  expect(withoutIndex).toMatchObject({ indexState: IndexState.OFF, entries: [{ entry: { name: "b.txt" } }] });

  const viewer = await edge.addPerson("viewer@example.org");
  await edge.api().setShares({ entryId: folderId, granteeIds: [viewer.userId], role: Role.VIEWER });
  expect(await edge.names("kerning", viewer)).toEqual(["kerning.txt", "b.txt", "a.txt"]);
  expect(await edge.names("fix", viewer)).toEqual([]);
});

test("the filters for a folder and a person apply to names, texts and comments", async () => {
  const [folderId, otherId] = [await edge.mkdir("House"), await edge.mkdir("Barn")];
  await edge.write("gable.txt", "other", folderId);
  await edge.write("roof.txt", "gable", folderId);
  const entryId = await edge.write("wall.txt", "other", otherId);
  await new Requester(edge.masters, edge.caller, edge.scope()).execute("addComment", { entryId, text: "gable" });
  await edge.addPerson("idle@example.org");
  const names = async (filter: object) =>
    (await edge.search({ text: "gable", filter })).entries.map(({ entry }) => entry?.name);
  expect(await names({ folderId, changedByEmail: edge.caller.email })).toEqual(["gable.txt", "roof.txt"]);
  expect(await names({ folderId: otherId })).toEqual(["wall.txt"]);
  for (const changedByEmail of ["idle@example.org", "unknown@example.org"])
    expect(await names({ changedByEmail })).toEqual([]);
});

test("the audit log records the excerpt of a file's text as a read, but no other result", async () => {
  const folderId = await edge.mkdir("Secret");
  await edge.write("found.txt", "the quokka plan", folderId);
  await edge.write("quokka.txt", "other", folderId);
  await edge.mkdir("Audit");
  await edge.api().setAuditLog({ path: "/Audit" });
  expect((await edge.search({ text: "quokka" })).entries).toHaveLength(2);
  await edge.api().setAuditLog({ path: "" });
  const reads = async () =>
    (await readAuditLog(edge.gateway.files(edge.caller, edge.scope()), "/Audit", edge.scope()))
      .filter(({ action }) => action === "file.read")
      .map(({ path }) => path);
  await expect.poll(reads, { timeout: 10_000 }).toEqual(["/Secret/found.txt"]);
});
