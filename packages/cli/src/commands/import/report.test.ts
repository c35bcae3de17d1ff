import { HoldfastError } from "@holdfast/base";
import { expect, test } from "vitest";
import { exitCodeOf } from "../../exit-code.ts";
import { recordedContext } from "../../testing/recorded-context.ts";
import { FinalError } from "../../transfer/retry.ts";
import { runImport, type ImportReport } from "./report.ts";

const share = { code: "share", explanation: "Share them again." };

async function run(work: (report: ImportReport) => void, listsAll = false) {
  const context = recordedContext();
  const code = await runImport(context, { isDryRun: false, listsAll }, async (report) => work(report)).then(
    () => 0,
    exitCodeOf,
  );
  return { code, text: context.lines.join("\n"), summary: context.documents.at(-1) };
}

test.each([
  ["something that is never imported", 0, (report: ImportReport) => report.notImported("/a", share)],
  ["a problem", 8, (report: ImportReport) => report.notImported("/a", { ...share, isProblem: true })],
  ["one unavailable file", 8, (report: ImportReport) => report.failed("/a", new FinalError("unavailable", "Locked."))],
  ["a wrong checksum", 9, (report: ImportReport) => report.failed("/a", new HoldfastError("checksumMismatch", "No."))],
])("%s is listed, and gives the exit code %i", async (_name, code, work) => {
  expect(await run(work)).toMatchObject({
    code,
    text: expect.stringContaining("\n  /a"),
    summary: { isComplete: true },
  });
});

test("an error that ends the import keeps its exit code, and the report is still printed", async () => {
  const { code, text, summary } = await run((report) => {
    report.imported("/a", 1000);
    report.notImported("/a", share);
    report.failed("/b", new HoldfastError("quotaExceeded", "Full."));
  });
  expect([code, summary]).toMatchObject([6, { isComplete: false, filesImported: 1, notImported: [{ count: 1 }] }]);
  expect(text).toContain("Not imported so far:");
});

test("a long list is shortened unless the full report was requested", async () => {
  const work = (report: ImportReport): void => {
    for (let number = 1; number <= 25; number++) report.notImported(`/${number}`, share);
  };
  expect((await run(work)).text).toContain("... and 5 more");
  expect((await run(work, true)).text).toContain("/25");
});

test("a name cannot control the terminal or add a line", async () => {
  const { text } = await run((report) => report.notImported("/a\u001b[2J\nb\u202E", share, "c\u009B"));
  expect(text).toContain(String.raw`/a\u{1b}[2J\u{a}b\u{202e}: c\u{9b}`);
});

test("a count that has been corrected to zero is not mentioned", async () => {
  const { text } = await run((report) => {
    report.count("folder");
    report.count("older version", 2);
    report.count("older version", -2);
  });
  expect([text.includes("1 folder"), text.includes("older version")]).toEqual([true, false]);
});
