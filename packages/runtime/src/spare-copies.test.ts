import { expect, test } from "vitest";
import { SpareCopies } from "./spare-copies.ts";

/** Files in memory, on a machine that crashes before its change number `crashAt`. */
function inMemory(contents: Map<string, string>, crashAt = Infinity): SpareCopies {
  let changeCount = 0;
  const change = async (action: () => unknown): Promise<void> => {
    if (++changeCount >= crashAt) throw new Error("crashed");
    action();
  };
  return new SpareCopies({
    read: async (path) => contents.get(path),
    write: (path, text) => change(() => contents.set(path, text)),
    remove: (path) => change(() => contents.delete(path)),
  });
}

/**
 * Returns every damaged form of the text: with each bit flipped in turn, truncated at each length, and missing
 * altogether.
 */
function damagedForms(text: string): readonly (string | undefined)[] {
  const forms = text
    .split("")
    .flatMap((character, at) => [
      text.slice(0, at),
      ...[1, 2, 4, 8, 16, 32, 64, 128].map(
        (bit) => text.slice(0, at) + String.fromCharCode(character.charCodeAt(0) ^ bit) + text.slice(at + 1),
      ),
    ]);
  return [...forms, undefined];
}

test.each(["key", "key.spare"])("after any damage to %s, both files come back as they were", async (damaged) => {
  const sound = new Map<string, string>();
  await inMemory(sound).write("key", "0123abcd\n");
  for (const form of damagedForms(sound.get(damaged) ?? "")) {
    const contents = new Map(sound);
    if (form === undefined) contents.delete(damaged);
    else contents.set(damaged, form);
    expect(await inMemory(contents).repair("key")).toBe(damaged === "key");
    await inMemory(contents).protect("key");
    expect(contents).toEqual(sound);
  }
});

test.each([1, 2, 3])("a crash before step %i of a write is not mistaken for damage", async (crashAt) => {
  const contents = new Map<string, string>();
  await inMemory(contents).write("key", "old");
  await inMemory(contents, crashAt)
    .write("key", "new")
    .catch(() => undefined);
  expect(await inMemory(contents).repair("key")).toBe(false);
  expect(contents.get("key")).toBe(crashAt === 3 ? "new" : "old");
});

test("a change that is accepted reaches the spare copy", async () => {
  const contents = new Map<string, string>();
  const spareCopies = inMemory(contents);
  await spareCopies.write("key", "old");
  contents.set("key", "new");
  expect(await spareCopies.repair("key", (found) => found)).toBe(false);
  contents.delete("key");
  expect(await spareCopies.repair("key")).toBe(true);
  expect(contents.get("key")).toBe("new");
});
