import { expect, test } from "vitest";
import { redactLogLine, redactMetrics, redactSettings } from "./redact-formats.ts";
import { Redactor } from "./redactor.ts";
import { phrasesIn, Vocabulary } from "./vocabulary.ts";

const source =
  'fail(`An item named "${name}" already exists in ${folder}.`, "{node} is offline.", "Invoices", "locked")';

/** Each pseudonym is the position of its value among all values that were replaced. */
function newRedactor(): Redactor {
  const seen: string[] = [];
  return new Redactor({
    vocabulary: new Vocabulary(phrasesIn(source)),
    constants: new Set(phrasesIn(source)),
    knownWords: new Set(["attic", "10.0.0.2", "connect", "ENOSPC", "ECONNREFUSED"]),
    codeOf: (value) => String(seen.includes(value) ? seen.indexOf(value) + 1 : seen.push(value)),
  });
}

test.each([
  [
    'An item named "Salary 2024.pdf" already exists in Invoices.',
    'An item named "[text-1]" already exists in [text-2].',
  ],
  ['An item named "2024" already exists in node-2.', 'An item named "[text-1]" already exists in node-2.'],
  ["attic is offline.", "attic is offline."],
  ["attic.jpg is offline.", "[text-1] is offline."],
  ["connect ECONNREFUSED 10.0.0.2:7300", "connect ECONNREFUSED 10.0.0.2:7300"],
  ["ENOSPC: write '/home/ann/diary.txt'", "ENOSPC [text-1]'"],
  ["ann@example.org, Ann@example.org and bob@example.org", "[user-1], [user-1] and [user-2]"],
  ["482913", "[text-1]"],
  ["日記", "[text-1]"],
])("keeps only what is known in %s", (message, redacted) => {
  expect(newRedactor().text(message)).toBe(redacted);
});

test("a log line keeps numbers and listed fields, and omits all other text", () => {
  const stack = "Error: diary\n    at async Upload.commit (file:///home/ann/app/packages/gateway/src/fs/upload.ts:7:3)";
  const line = {
    level: "warn",
    event: "a.b",
    count: 3,
    reason: "locked",
    name: "locked",
    novel: "ann",
    "a b": 1,
    stack,
  };
  expect(JSON.parse(redactLogLine(newRedactor(), JSON.stringify(line)))).toEqual({
    level: "warn",
    event: "a.b",
    count: 3,
    reason: "locked",
    name: "[text-1]",
    novel: "[omitted]",
    stack: "[text-2]\n    at async Upload.commit (packages/gateway/src/fs/upload.ts:7:3)",
  });
  expect(redactLogLine(newRedactor(), '{"event":"cut off at diary.txt')).toBe('{"output":"[text-1]"}');
});

test("a sentence or a path is redacted even in a field that usually holds a keyword", () => {
  const fields = { state: "held", step: "Copy /home/ann/backup.key", part: "ann/diary.txt", actor: "ann@example.org" };
  expect(newRedactor().value(fields)).toEqual({ state: "held", step: "[text-1]", part: "[text-2]", actor: "[user-3]" });
});

test("a log line keeps only keywords from the source code, and no nested data", () => {
  const line = { event: "a.b", kind: "locked", actor: "locked:12", part: "diary.txt", counts: { diary: 1 } };
  const redacted = { ...line, part: "[text-1]", counts: "[omitted]" };
  expect(JSON.parse(redactLogLine(newRedactor(), JSON.stringify(line)))).toEqual(redacted);
});

test("settings keep ports and switches, but no credentials", () => {
  const settings = { port: "8080", small: "true", smtpUser: "123456", smsUrl: "https://ann:pw@sms.example/send?key=k" };
  expect(redactSettings(newRedactor(), settings)).toEqual({
    port: 8080,
    small: true,
    smtpUser: "[omitted]",
    smsUrl: "https://[text-1]",
  });
});

test("metrics keep their samples and their listed labels", () => {
  const text = '# HELP a Text.\na{route="WebDAV",owner="ann",le="+Inf"} 3\nb 1.5e+21\n<html>\n';
  expect(redactMetrics(newRedactor(), text)).toBe('a{route="WebDAV",owner="[omitted]",le="+Inf"} 3\nb 1.5e+21\n');
});
