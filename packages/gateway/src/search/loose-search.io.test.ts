import { must } from "@holdfast/base";
import type { SearchResponse } from "@holdfast/proto/drive/v1/drive";
import { SortKey } from "@holdfast/proto/master/v1/entries";
import { Role } from "@holdfast/proto/model/v1/model";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Caller } from "../fs/caller.ts";
import { Requester } from "../fs/requester.ts";
import { startSearchingGateway, type SearchingGateway } from "../testing/searching-gateway.ts";

let edge: SearchingGateway;
beforeAll(async () => {
  edge = await startSearchingGateway();
});
afterAll(() => edge.stop());

const namesOf = ({ entries }: SearchResponse) => entries.map(({ entry }) => entry?.name);
const mkdir = async (name: string, parentId = 0n) =>
  must((await edge.api().createFolder({ name, parentId })).entry, "created").entryId;
const share = (entryId: bigint, { email }: Caller) =>
  edge.api().setShares({ entryId, granteeNames: [email], role: Role.VIEWER });

test("names match by inflections, umlaut spellings, parts and numbers, unless the word is quoted", async () => {
  const cases = [
    ["receipts", "ReceiptMarch.mp4"],
    ["cats", "MyCatVideo.mp4"],
    ["Mueller", "Müller.mp4"],
    ["Köhler", "Koehler.mp4"],
    ["Pläne", "Bauplan.mp4"],
    ["GreenHouse", "green-house.mp4"],
    ["DE8937040044", "DE89 3704 0044.mp4"],
    ["0171 23 45 678", "0171 2345678.mp4"],
    ["0302 345", "030 23 45.mp4"],
  ] as const;
  for (const name of [...cases.map(([, one]) => one), "Education.mp4"]) await edge.write(name, "");
  for (const [text, name] of cases) expect([text, await edge.names(text)]).toEqual([text, [name]]);
  expect([await edge.names('"receipts"'), await edge.names('"Mueller"')]).toEqual([[], []]);
});

test("a typo in a part of a joined name is tolerated, also after a rename", async () => {
  const near = async (text: string) => namesOf(await edge.api().search({ text, allowsTypos: true }));
  const entryId = await edge.write("FreshFlower.mp4", "");
  for (const name of ["2024flower.mp4", "ÄußereHTMLFlower.mp4", "cauliflower.mp4"]) await edge.write(name, "");
  expect(await near("flwer")).toEqual(["ÄußereHTMLFlower.mp4", "2024flower.mp4", "FreshFlower.mp4"]);
  await edge.api().moveEntry({ entryId, targetName: "freshflower.mp4" });
  expect(await near("flwer")).toEqual(["ÄußereHTMLFlower.mp4", "2024flower.mp4"]);
});

test("words can be spread over path, name and text, and every page and order has each result once", async () => {
  const folderId = await mkdir("Brand", await mkdir("Harbour Cafe"));
  await edge.write("harbour logo.mp4", "");
  await edge.write("logo.txt", "a harbour logo", folderId);
  await edge.write("logo.mp4", "", folderId);
  await edge.write("both.txt", "a harbour logo");
  await edge.write("brief.txt", "two logos", folderId);
  await edge.write("logo notes.txt", "the harbour");
  await edge.write("unrelated.txt", "a menu", folderId);
  await edge.write("elsewhere.txt", "a logo");
  const wanted = ["harbour logo.mp4", "logo.mp4", "logo.txt", "both.txt", "logo notes.txt", "brief.txt"];
  for (const limit of [1, 2, 3, 50])
    for (const order of [undefined, { by: SortKey.NAME }]) {
      const question = { text: "harbour logo", limit, order };
      const pages = [await edge.search(question)];
      for (let last = pages[0]; last && (last.cursor > 0n || last.orderCursor.length > 0); last = pages.at(-1))
        pages.push(await edge.search({ ...question, cursor: last.cursor, orderCursor: last.orderCursor }));
      expect(pages.flatMap(namesOf)).toEqual(order ? wanted.toSorted() : wanted);
    }
  const { entries } = await edge.search({ text: "harbour logo" });
  expect(entries.at(-1)?.excerpt.map(({ text, isMatch }) => [text, isMatch])).toEqual([
    ["two ", false],
    ["logos", true],
  ]);
  // A path alone is not enough, or a folder's name would find everything in it.
  expect(await edge.names("cafe brand")).toEqual(["Brand"]);
});

test("paths follow renamed and moved folders, and only their visible part matches", async () => {
  const topId = await mkdir("Takeover");
  const folderId = await mkdir("Drafts", topId);
  await edge.write("memo.txt", "walrus", await mkdir("Spring", folderId));
  const found = (folder: string, caller?: Caller) =>
    Promise.all(["memo", "walrus"].map(async (word) => (await edge.names(`${folder} ${word}`, caller)).join()));
  const [both, none] = [
    ["memo.txt", "memo.txt"],
    ["", ""],
  ];
  const collaborator = await edge.addPerson("collaborator@example.org");
  await share(folderId, collaborator);
  const app = { ...edge.caller, rootEntryId: folderId, access: { ...edge.caller.access, folderId } };
  // These folders make the word a named term for both callers, so that the path of the hit has to be checked.
  await mkdir("Takeover", folderId);
  expect([await found("takeover"), await found("drafts", collaborator), await found("spring", app)]).toEqual([
    both,
    both,
    both,
  ]);
  expect([await found("takeover", collaborator), await found("takeover", app), await found("drafts", app)]).toEqual([
    none,
    none,
    none,
  ]);
  await edge.api().moveEntry({ entryId: topId, targetName: "Alliance" });
  expect([await found("takeover"), await found("alliance")]).toEqual([none, both]);
  await edge.api().moveEntry({ entryId: folderId, targetParentId: await mkdir("Archive") });
  expect([await found("alliance"), await found("archive")]).toEqual([none, both]);
});

test("a share is found by the name under which it is listed", async () => {
  const receiver = await edge.addPerson("receiver@example.org");
  for (const name of ["One", "Two"]) {
    const parentId = await mkdir(name);
    await share(await edge.write("foo.txt", "", parentId), receiver);
    const folderId = await mkdir("Album", parentId);
    await edge.write(`cover ${name}.mp4`, "", folderId);
    await share(folderId, receiver);
  }
  expect(await edge.names("foo (2)", receiver)).toEqual(["foo (2).txt"]);
  expect(await edge.names("foo.txt", receiver)).toEqual(["foo (2).txt", "foo.txt"]);
  expect(await edge.names('"album (2)" cover', receiver)).toEqual(["cover Two.mp4"]);
  expect(await edge.names("foo (2)")).toEqual([]);
});

test("comments match by inflections, umlaut spellings and the ends of compounds", async () => {
  const entryId = await edge.write("clip.mp4", "");
  const requester = new Requester(edge.masters, edge.caller, edge.scope());
  await requester.execute("addComment", { entryId, text: "Frau Schröder asks for two copies of the Steuererklärung" });
  for (const text of ["copy", "Schroeder", "erklärungen", "*erklärung"])
    expect([text, await edge.names(text)]).toEqual([text, ["clip.mp4"]]);
  expect(await edge.names('"copy"')).toEqual([]);
});
