/** A Cryptomator vault that changes on two sides. The names have the shapes that cryptofs 2.9.0 gives them. */
import { minuteMs } from "@holdfast/base";
import { describe, expect, test } from "vitest";
import { conflictName } from "./core/names.ts";
import { at, type MemoryTree } from "./testing/memory-tree.ts";
import { syncedWith } from "./testing/simulated-computer.ts";

const [top, below] = [`v/d/AA/${"A".repeat(30)}`, `v/d/BB/${"B".repeat(30)}`];
const stem = (letter: string, length = 24): string => letter.repeat(length);
const [folder, longFile] = [`${top}/${stem("f")}.c9r`, `${top}/${stem("l", 28)}.c9s`];
const structure = {
  "v/vault.cryptomator": "config",
  "v/masterkey.cryptomator": "keys",
  [`${top}/dirid.c9r`]: "top",
  [`${folder}/dir.c9r`]: "id",
  [`${below}/dirid.c9r`]: "id",
};
const files = {
  [`${longFile}/name.c9s`]: "name",
  [`${longFile}/contents.c9r`]: "1",
  [`${below}/${stem("a")}.c9r`]: "1",
};

function write(tree: MemoryTree, path: string, text: string): void {
  const [file, names] = [tree.find(path), path.split("/")];
  const parent = names.slice(0, -1).reduce((one, name) => tree.childOf(one, name) ?? tree.create(one, name), tree.root);
  if (file === undefined) tree.create(parent, names.at(-1) ?? "", text);
  else tree.write(file, text);
}

/** Syncs a vault, lets both sides change it, and returns the files on which they agree afterwards. */
async function merged(change: (sides: Record<"disk" | "server", MemoryTree>) => void, more = {}) {
  const { server, computer, disk } = await syncedWith({});
  for (const [path, text] of Object.entries({ ...structure, ...files, ...more })) write(server, path, text);
  await computer.sync();
  change({ disk, server });
  expect(await computer.sync(minuteMs)).toMatchObject({ isUpToDate: true });
  expect(disk.snapshot()).toEqual(server.snapshot());
  return Object.fromEntries(Object.entries(server.snapshot()).filter(([, text]) => text !== null));
}

test("a folder that both sides create becomes two folders", async () => {
  const result = await merged(({ disk, server }) => {
    write(disk, `${top}/${stem("n")}.c9r/dir.c9r`, "mine");
    write(server, `${top}/${stem("n")}.c9r/dir.c9r`, "theirs");
  });
  expect(result).toEqual({
    ...structure,
    ...files,
    [`${top}/${stem("n")}.c9r/dir.c9r`]: "theirs",
    [`${top}/${stem("n")} (conflicted copy, test).c9r/dir.c9r`]: "mine",
  });
});

test("a folder that gives way to a file of the same name stays visible", async () => {
  const result = await merged(({ disk, server }) => {
    write(disk, `${top}/${stem("n")}.c9r/dir.c9r`, "mine");
    write(server, `${top}/${stem("n")}.c9r`, "theirs");
  });
  expect(result).toMatchObject({ [`${top}/${stem("n")} (conflicted copy, test).c9r/dir.c9r`]: "mine" });
});

test("a conflicted copy keeps the whole encrypted name", () => {
  const label = "a-computer-with-a-long-name 2027-01-05";
  expect(conflictName({ name: `${stem("n", 216)}.c9r`, kind: "file" }, label, 2)).toBe(
    `${stem("n", 216)} (conflicted copy, 2).c9r`,
  );
});

describe.each([
  ["disk", "server"],
  ["server", "disk"],
] as const)("with a deletion on the %s", (deleting, changing) => {
  const added = { [`${below}/${stem("b")}.c9r`]: "new" };
  const deleteFolder = (tree: MemoryTree) => [folder, "v/d/BB"].forEach((path) => tree.remove(at(tree, path)));
  const addFile = (tree: MemoryTree) => Object.entries(added).forEach(([path, text]) => write(tree, path, text));

  test("a folder that has a new file stays reachable", async () => {
    const result = await merged((sides) => {
      deleteFolder(sides[deleting]);
      addFile(sides[changing]);
    });
    expect(result).toEqual({ ...structure, ...files, ...added, [`${below}/${stem("a")}.c9r`]: undefined });
  });

  test("a vault that has a new file keeps its keys and its folders", async () => {
    const long = { [`${top}/${stem("m", 28)}.c9s/dir.c9r`]: "id2", [`${top}/${stem("m", 28)}.c9s/name.c9s`]: "name2" };
    const result = await merged((sides) => {
      sides[deleting].remove(at(sides[deleting], "v"));
      addFile(sides[changing]);
    }, long);
    expect(result).toEqual({ ...structure, ...long, ...added });
  });

  test("an edited file keeps its long name", async () => {
    const result = await merged((sides) => {
      sides[deleting].remove(at(sides[deleting], longFile));
      write(sides[changing], `${longFile}/contents.c9r`, "2");
    });
    expect(result).toEqual({ ...structure, ...files, [`${longFile}/contents.c9r`]: "2" });
  });

  test("a folder that is replaced by another one keeps its new file", async () => {
    const other = { [`v/d/CC/${"C".repeat(30)}/dirid.c9r`]: "id2" };
    const result = await merged((sides) => {
      sides[deleting].remove(at(sides[deleting], "v/d/BB"));
      for (const [path, text] of Object.entries({ ...other, [`${folder}/dir.c9r`]: "id2" }))
        write(sides[deleting], path, text);
      addFile(sides[changing]);
    });
    const ids = Object.entries(result).flatMap(([path, text]) => (path.endsWith("/dir.c9r") ? [text] : []));
    expect(new Set(ids)).toEqual(new Set(["id", "id2"]));
    expect(result).toMatchObject({ ...added, ...other, [`${below}/dirid.c9r`]: "id" });
  });

  const rename = (tree: MemoryTree, path: string, name: string) => tree.move(at(tree, path), at(tree, top), name);

  test("a renamed folder can still be opened", async () => {
    const result = await merged((sides) => {
      deleteFolder(sides[deleting]);
      rename(sides[changing], folder, `${stem("r")}.c9r`);
    });
    expect(result).toMatchObject({ [`${top}/${stem("r")}.c9r/dir.c9r`]: "id", [`${below}/dirid.c9r`]: "id" });
  });

  test("a renamed file with a long name keeps its contents", async () => {
    const renamed = `${top}/${stem("r", 28)}.c9s`;
    const result = await merged((sides) => {
      sides[deleting].remove(at(sides[deleting], longFile));
      rename(sides[changing], longFile, `${stem("r", 28)}.c9s`);
    });
    expect(result).toMatchObject({ [`${renamed}/contents.c9r`]: "1", [`${renamed}/name.c9s`]: "name" });
  });

  test("a folder that gets a short and a long name leaves no empty entry", async () => {
    let server: MemoryTree | undefined;
    await merged((sides) => {
      const tree = sides[deleting];
      write(tree, `${top}/${stem("m", 28)}.c9s/name.c9s`, "name2");
      tree.move(at(tree, `${folder}/dir.c9r`), at(tree, `${top}/${stem("m", 28)}.c9s`), "dir.c9r");
      tree.remove(at(tree, folder));
      rename(sides[changing], folder, `${stem("r")}.c9r`);
      ({ server } = sides);
    });
    expect(server?.find(`${top}/${stem("m", 28)}.c9s/dir.c9r`)).toBeDefined();
    expect(server?.find(`${top}/${stem("r")}.c9r`)).toBeUndefined();
  });

  test("a folder is deleted if the change is in another one", async () => {
    const result = await merged((sides) => {
      deleteFolder(sides[deleting]);
      write(sides[changing], `${longFile}/contents.c9r`, "2");
    });
    expect(Object.keys(result).filter((path) => path.startsWith(folder) || path.startsWith(below))).toEqual([]);
  });
});
