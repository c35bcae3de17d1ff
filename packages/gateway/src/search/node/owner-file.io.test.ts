import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { deflateSync } from "node:zlib";
import { must } from "@holdfast/base";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parseTextQuery } from "../core/query.ts";
import type { Rank } from "../core/ranking.ts";
import { OwnerFile } from "./owner-file.ts";

let folder: string;
let index: OwnerFile;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), "holdfast-search-"));
  index = new OwnerFile(path.join(folder, "1.sqlite"), { isNew: true });
});
afterEach(() => {
  index[Symbol.dispose]();
  rmSync(folder, { recursive: true });
});

/** The texts get the ids 1, 2 and so on. */
function fill(texts: readonly string[], versionId = 1): void {
  const files = texts.map((text, at) => ({ entryId: at + 1, versionId, text }));
  index.note(files.map((file) => ({ ...file, extension: "txt", sha256: new Uint8Array(), step: "text" })));
  index.store(files);
}

const phrasesOf = (text: string) => must(parseTextQuery(text), "it has words").phrases;
const found = (text: string) =>
  index.hits({ phrases: phrasesOf(text), after: { score: 99, entryId: 0 }, limit: 9 }).map(({ entryId }) => entryId);
const excerpts = (text: string, entryIds = found(text), versionId = 1) =>
  index
    .excerpts({ phrases: phrasesOf(text), files: entryIds.map((entryId) => ({ entryId, versionId })) })
    .map((parts) => parts.map((part) => (part.isMatch ? `[${part.text}]` : part.text)).join(""));

test("words of any script are found and marked, each in its own file", () => {
  const cases = [
    ["strasse resume", "Die [Straße] im [Résumé]", "Strassenbahn resume"],
    ["ΟΔΟΣ", "η [οδός] μας", "οδοί"],
    ["ёлка", "Новая [Елка]", "белка"],
    ["山田", "担当は[山田]さんです", "田山さん"],
    ["ガス", "[ｶﾞｽ]代", "カス"],
    ["서울", "[서울]에서", "울서"],
    ["ภาษา", "พูด[ภาษา]ไทย", "ภูษา"],
    ["काम", "मेरा [काम] है", "कम कमी"],
    ["كتب", "هو [كَتَبَ]", "كتاب"],
    ["كتاب علي", "[کتاب] [علی]", "كتاب"],
    ["2024 ١٤٠٣ 2567", "[٢٠٢٤] [۱۴۰۳] ปี[๒๕๖๗]", "٢٠٢٥ 1403 2567"],
    ["9,90", "[9,90] €", "19,90 €"],
    ["שלום", "[שָׁלוֹם] לך", "חלום"],
    ["e-mail", "by [E-Mail].", "mail e"],
    ['"meeting minutes"', "the [meeting minutes]", "minutes of a meeting"],
    ["invoic*", "two [invoices]", "reinvoiced"],
    ["holdfast NOT", "[Holdfast]™ is [not]", "holdfast"],
  ] as const;
  fill(cases.flatMap(([, text, other]) => [text.replace(/[[\]]/g, ""), other]));
  expect(cases.map(([typed]) => excerpts(typed))).toEqual(cases.map(([, text]) => [text]));
});

test("an excerpt shows the passage with the most search words, on one line and without control characters", () => {
  const filler = "lorem ipsum ".repeat(400);
  fill([`alpha ${filler} xalpha beta ${filler} hy\u00adphen alpha\n\u001b\u202e beta ${filler}`]);
  expect(excerpts("beta alpha hyphen")).toEqual([
    expect.stringMatching(/^…[a-z ]{9,24}\[hyphen\] \[alpha\] \[beta\] [a-z ]{100,180}…$/),
  ]);
  expect(excerpts("alpha", [1], 2)).toEqual([""]);
});

test("an excerpt does not join a text, its hidden words and its scans", () => {
  fill(["pays for mainte-\nnance\fmaintenance\fwellknown"]);
  index.store([{ entryId: 1, versionId: 1, text: "Invoice 4711", isAdded: true }]);
  expect(["pays", "maintenance", "4711", "pays invoice"].flatMap((typed) => excerpts(typed))).toEqual([
    "[pays] for mainte- nance",
    "[maintenance]",
    "Invoice [4711]",
    "[pays] for mainte- nance",
  ]);
});

test("a word that is repeated in a short text counts most", () => {
  const filler = "lorem ".repeat(5000);
  fill(["tax tax tax tax", `tax tax ${filler}`, "tax tax and more", `tax ${filler}`]);
  expect(found("tax")).toEqual([1, 3, 2, 4]);
});

test.each(["tax", "tax*", "tax law", '"tax law"'])("the pages of %s follow each other, also within a score", (text) => {
  const counts = [1, 9, 2, 1, 9, 4, 2, 1, 9];
  fill([...counts.map((count) => `${"tax ".repeat(count)}law ${"lorem ".repeat(400 - count)}`), "law"]);
  const pageAfter = (after: Rank) => index.hits({ phrases: phrasesOf(text), after, limit: 2 });
  const hits = pageAfter({ score: 99, entryId: 0 });
  for (let page = 1; page <= 5; page++) hits.push(...pageAfter(must(hits.at(-1), "found")));
  expect(hits.map(({ entryId }) => entryId)).toEqual([9, 5, 2, 6, 7, 3, 8, 4, 1]);
});

test("a phrase is marked wherever it is, and a part of a word is not", () => {
  const texts = Array.from({ length: 30 }, (_, at) => `${"x".repeat(80 + at)}tax taxi tax${" ".repeat(5 * at + 1)}law`);
  fill(texts);
  const entryIds = texts.map((_, at) => at + 1);
  expect(new Set(excerpts('"tax law"', entryIds).map((one) => one.slice(one.indexOf("["))))).toEqual(
    new Set(["[tax law]"]),
  );
  expect(new Set(excerpts("tax", entryIds).map((one) => one.slice(one.indexOf("["))))).toEqual(new Set(["[tax] law"]));
});

test("neither the words nor the text of a replaced or removed file stay in the file", () => {
  const texts = ["qqfirstqq", "wwsecondww", "zzkeptzz"];
  const bytes = () => readFileSync(path.join(folder, "1.sqlite"));
  const onDisk = () => texts.filter((text) => bytes().includes(text) || bytes().includes(deflateSync(text)));
  fill(["qqfirstqq"]);
  fill(["wwsecondww", "zzkeptzz"], 2);
  index.store([{ entryId: 1, versionId: 1, text: "late" }]);
  expect([found("qqfirstqq"), found("late"), found("wwsecondww")]).toEqual([[], [], [1]]);
  while (index.backlog().needsErasing) index.eraseSome();
  expect(onDisk()).toEqual(["wwsecondww", "zzkeptzz"]);
  // Now the index is a single segment.
  index.remove([1]);
  while (index.backlog().needsErasing) index.eraseSome();
  expect([found("wwsecondww"), found("zzkeptzz"), onDisk()]).toEqual([[], [2], ["zzkeptzz"]]);
});

test("several files are replaced, and removed, in one change", () => {
  fill(["old", "old", "old"]);
  fill(["new", "new", "new"], 2);
  index.remove([1, 2]);
  expect([found("old"), found("new")]).toEqual([[], [3]]);
});

function scrub(file: OwnerFile): void {
  for (let position = file.scrubSome(undefined); position !== undefined;) position = file.scrubSome(position);
}

test("the scrub accepts a healthy index, including long, replaced and wordless texts", () => {
  fill(["old words", "more of them"]);
  fill(
    [Array.from({ length: 5000 }, (_, number) => `w${number % 700}`).join(" "), "!?", 'a "b" 山田 Straße ｶﾞｽ \u0640'],
    2,
  );
  expect(() => scrub(index)).not.toThrow();
});

test("the scrub finds every flipped bit in the words, texts and versions that changes an answer", () => {
  const versionId = 0x5a6b7c;
  fill(["quokka eats leaves", "wombat eats roots roots"], versionId);
  const answers = () =>
    JSON.stringify(["quokka", '"eats roots"', "eats", "wombat"].map((text) => excerpts(text, found(text), versionId)));
  const [file, healthyAnswers] = [path.join(folder, "1.sqlite"), answers()];
  const healthy = readFileSync(file);
  const places = [
    [healthy.indexOf("eats") - 4, 64],
    [healthy.indexOf(deflateSync("quokka eats leaves")) - 4, 16],
    [healthy.indexOf(Buffer.from("5a6b7c", "hex")), 3],
  ] as const;
  let hiddenCount = 0;
  for (const [start, length] of places)
    for (let offset = start; offset < start + length; offset++) {
      index[Symbol.dispose]();
      writeFileSync(file, healthy.with(offset, healthy.readUInt8(offset) ^ 1));
      index = new OwnerFile(file, { isNew: false });
      // An error does not count as silent damage, because the gateway rebuilds the index after any error.
      if (attempt(answers) === healthyAnswers || attempt(answers) === "failed") continue;
      hiddenCount++;
      expect([offset - start, attempt(() => scrub(index))]).toEqual([offset - start, "failed"]);
    }
  expect(hiddenCount).toBeGreaterThan(20);
});

function attempt<T>(work: () => T): T | "failed" {
  try {
    return work();
  } catch {
    return "failed";
  }
}
