import { HoldfastError } from "@holdfast/base";
import { parseWords } from "../arguments.ts";
import type { Command } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { entryAt, findEntry, folderAt, isFolder, remotePath, splitPath } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { newRequestId, withRetries } from "../transfer/retry.ts";
import { placements } from "./placements.ts";

/** Creates a folder, with `withParents` also its missing parents. Returns its id. */
export async function makeFolder(session: Session, path: string, withParents: boolean): Promise<bigint> {
  if (path === "/") return (await entryAt(session, "/")).entryId;
  const { folder, name } = splitPath(path);
  const parentId = withParents ? await existingOrMade(session, folder) : (await folderAt(session, folder)).entryId;
  const requestId = newRequestId();
  const { entry } = await withRetries(() =>
    session.drive.createFolder({ requestId, parentId, name, keepExisting: withParents }),
  );
  if (entry === undefined)
    throw new HoldfastError("internal", `The server did not say which folder it made for ${path}.`);
  return entry.entryId;
}

async function existingOrMade(session: Session, path: string): Promise<bigint> {
  const found = await findEntry(session, path);
  if (found === undefined) return makeFolder(session, path, true);
  if (!isFolder(found))
    throw new HoldfastError("precondition", `${path} is a file, not a folder. Nothing was changed.`);
  return found.entryId;
}

export const mkdir: Command = {
  usage: "mkdir [-p] PATH...",
  summary: "make folders",
  async run(words, { output }) {
    const parsed = parseWords(
      words,
      { parents: { type: "boolean", short: "p" } },
      { min: 1, max: 1_000, usage: mkdir.usage },
    );
    const session = await openSession();
    const made: { path: string; entryId: string }[] = [];
    for (const word of parsed.positionals) {
      const path = remotePath(word);
      if (path === "/" && !parsed.flag("parents")) throw new HoldfastError("nameTaken", "/ exists.");
      made.push({ path, entryId: String(await makeFolder(session, path, parsed.flag("parents"))) });
    }
    output.document({ folders: made });
  },
};

export const rm: Command = {
  usage: "rm [-r] [--forever] PATH...",
  summary: "move to the trash, or delete permanently",
  async run(words, { output }) {
    const rules = { recursive: { type: "boolean", short: "r" }, forever: { type: "boolean" } } as const;
    const parsed = parseWords(words, rules, { min: 1, max: 10_000, usage: rm.usage });
    const session = await openSession();
    for (const word of parsed.positionals) {
      const path = remotePath(word);
      if (path === "/") throw new UsageError("The root folder cannot be removed.");
      const entry = await entryAt(session, path);
      if (isFolder(entry) && !parsed.flag("recursive") && entry.childCount > 0) {
        throw new HoldfastError(
          "notEmpty",
          `${path} is a folder that is not empty. Nothing was removed; use -r to remove it with all it holds.`,
        );
      }
      const requestId = newRequestId();
      const request = { requestId, entryId: entry.entryId };
      if (parsed.flag("forever")) await withRetries(() => session.drive.purgeEntry(request));
      else
        await withRetries(() =>
          session.drive.trashEntry({ ...request, onlyIfEmpty: !parsed.flag("recursive") && isFolder(entry) }),
        );
      output.record({ path, removed: parsed.flag("forever") ? "forever" : "trash" });
    }
  },
};

export const mv: Command = {
  usage: "mv SOURCE... TARGET",
  summary: "rename or move; never replaces what has that name",
  async run(words, { output }) {
    const parsed = parseWords(words, {}, { min: 2, max: 10_000, usage: mv.usage });
    const session = await openSession();
    for await (const { source, target, request } of placements(session, parsed.positionals)) {
      await withRetries(() => session.drive.moveEntry(request));
      output.record({ source, target });
    }
  },
};
