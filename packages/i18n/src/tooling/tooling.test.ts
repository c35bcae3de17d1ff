import { describe, expect, test } from "vitest";
import {
  compileMessage,
  findMessages,
  findUnmarkedText,
  parseTranslations,
  toPseudoLanguage,
  translationProblem,
  updateCatalogue,
} from "./index.ts";

describe("finding messages", () => {
  test("each call gives its message, its catalogue and its position", () => {
    const source = '// ä 👵\nconst a = <b title={t("Save")} />, b = phrase("Is \'{name}\' <free>?", { name });';
    const { messages, problems } = findMessages("a.tsx", source);
    expect(problems).toEqual([]);
    expect(messages.map(({ catalogue, literal }) => [catalogue, source.slice(literal.start, literal.end)])).toEqual([
      ["web", '"Save"'],
      ["server", "\"Is '{name}' <free>?\""],
    ]);
  });

  test.each([
    ["t(label)", "string literal"],
    ["t(`Hello ${name}`)", "string literal"],
    ['t("Hello {name")', "not valid ICU"],
    ['tRich("Read <link>{name}</link>", { name })', 'value for "link"'],
    ['phrase("{n, number} left", { n })', "supports only"],
  ])("%s is reported", (source, advice) => {
    expect(findMessages("a.ts", `\n${source}`).problems).toEqual([
      { line: 2, message: expect.stringContaining(advice) },
    ]);
  });
});

test.each([
  ["<p>Hello</p>", 1],
  ['<>{isOn ? t("On") : "Off"}</>', 1],
  ['<input placeholder="Name" aria-label={`Rename ${name}`} type="text" />', 2],
  ['<p className="note" title={t("Size")}>Holdfast · {kind === "file" && size}</p>', 0],
  ['<p translate="no"><b>rclone</b></p>', 0],
  ["<code>npm start</code>", 0],
])("%s has %d unmarked texts", (source, count) => {
  expect(findUnmarkedText("a.tsx", source)).toHaveLength(count);
});

test.each([
  ["{n, plural, one {# file} other {# files}}", "{n, plural, one {# archivo} many {# de} other {# archivos}}", true],
  ["Move {name}", "{name} verschieben", true],
  ["Move {name}", "{Name} verschieben", false],
  ["Move {name}", "{name verschieben", false],
  ["Read <a>this</a>", "Lies das", false],
  ["{k, select, file {File} other {Folder}}", "{k, select, datei {Datei} other {Ordner}}", false],
])("%s can be translated as %s: %s", (english, translation, isUsable) => {
  expect(translationProblem(english, translation, "web") === undefined).toBe(isUsable);
});

test("an update keeps translations, adds new messages and drops obsolete messages", () => {
  const before = 'msgid ""\nmsgstr ""\n\nmsgid "Old"\nmsgstr "Alt"\n\nmsgid "A \\"b\\"\\n"\nmsgstr "C"\n';
  const messages = new Map(['A "b"\n', "New"].map((message) => [message, new Set(["a.ts"])]));
  const after = updateCatalogue(before, "de", messages);
  expect([...parseTranslations(after)]).toEqual([['A "b"\n', "C"]]);
  expect(after).toContain('#: a.ts\nmsgid "New"\nmsgstr ""');
  expect(updateCatalogue(after, "de", messages)).toBe(after);
});

test("the pseudo-language changes text but not placeholders", () => {
  expect(toPseudoLanguage(compileMessage("Save"))).toBe("[Šáṽéáá]");
  expect(toPseudoLanguage(compileMessage("To {name}"))).toMatchObject(
    ["[", "Ţóá ", "name", "]"].map((value) => ({ value })),
  );
});
