import type { Entry } from "@holdfast/proto/model/v1/model";
import { formatBytes, toHex } from "@holdfast/base";
import { parseWords } from "../arguments.ts";
import type { Command } from "../command.ts";
import { formatTable, formatTime } from "../output.ts";
import { childrenOf, entryAt, isFolder, remotePath, splitPath, walk } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { unreadableField, unreadableLabel, withUnreadableLabel } from "../transfer/unreadable.ts";

/** Formats an entry for `--json`. */
function entryDocument(entry: Entry, path: string): Record<string, unknown> {
  return {
    path,
    name: entry.name,
    type: isFolder(entry) ? "folder" : "file",
    entryId: String(entry.entryId),
    sizeBytes: Number(entry.sizeBytes),
    modifiedAt: new Date(Number(entry.modifiedAtMs)).toISOString(),
    arrivedAt: new Date(Number(entry.arrivedAtMs)).toISOString(),
    createdAt: new Date(Number(entry.createdAtMs)).toISOString(),
    ...(isFolder(entry)
      ? { childCount: entry.childCount }
      : { versionId: String(entry.versionId), sha256: toHex(entry.sha256), ...unreadableField(entry) }),
  };
}

const display = (entry: Entry, path: string): string => (isFolder(entry) ? `${path}/` : path);

export const ls: Command = {
  usage: "ls [-l] [-R] PATH",
  summary: "list a folder",
  async run(words, { output }) {
    const rules = { long: { type: "boolean", short: "l" }, recursive: { type: "boolean", short: "R" } } as const;
    const parsed = parseWords(words, rules, { min: 0, max: 1, usage: ls.usage });
    const path = remotePath(parsed.positionals[0] ?? "/");
    const session = await openSession();
    const top = await entryAt(session, path);
    const rows: { path: string; entry: Entry }[] = [];
    if (!isFolder(top)) rows.push({ path: splitPath(path).name, entry: top });
    else if (parsed.flag("recursive")) for await (const row of walk(session, top.entryId)) rows.push(row);
    else for await (const entry of childrenOf(session, top.entryId)) rows.push({ path: entry.name, entry });
    output.document({ path, entries: rows.map((row) => entryDocument(row.entry, row.path)) });
    if (parsed.flag("long") && rows.length > 0) {
      output.line(
        formatTable(
          ["SIZE", "MODIFIED", "NAME"],
          rows.map(({ path: name, entry }) => [
            isFolder(entry) ? "-" : formatBytes(Number(entry.sizeBytes)),
            formatTime(Number(entry.modifiedAtMs)),
            withUnreadableLabel(display(entry, name), entry),
          ]),
        ),
      );
      return;
    }
    // Scripts read bare names from standard output.
    for (const row of rows) output.line(display(row.entry, row.path));
    for (const row of output.isJson ? [] : rows)
      if (unreadableLabel(row.entry) !== "") output.note(`can't be read: ${withUnreadableLabel(row.path, row.entry)}`);
  },
};

export const stat: Command = {
  usage: "stat PATH",
  summary: "everything about one entry",
  async run(words, { output }) {
    const parsed = parseWords(words, {}, { min: 1, max: 1, usage: stat.usage });
    const path = remotePath(parsed.positionals[0] ?? "");
    const document = entryDocument(await entryAt(await openSession(), path), path);
    output.document(document);
    for (const [name, value] of Object.entries(document)) output.line(`${name.padEnd(12)}${String(value)}`);
  },
};
