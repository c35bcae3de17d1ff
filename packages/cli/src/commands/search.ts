import { setTimeout as delay } from "node:timers/promises";
import { HoldfastError, must } from "@holdfast/base";
import type { FoundEntry } from "@holdfast/proto/master/v1/master";
import { parseWords } from "../arguments.ts";
import type { Command } from "../command.ts";
import { isFolder, joinPath } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { unreadableField } from "../transfer/unreadable.ts";

const pageEntries = 200;
const incompleteMsMax = 60_000;

export const search: Command = {
  usage: "search TEXT",
  summary: "files and folders whose names contain every word, the newest first",
  async run(words, { output, signal }) {
    const text = parseWords(words, {}, { min: 1, max: Infinity, usage: search.usage }).positionals.join(" ");
    const entries = [];
    for await (const found of findAll(await openSession(), text, signal)) {
      const entry = must(found.entry, "a match has its entry");
      const path = joinPath(found.folderPath, entry.name);
      const kind = isFolder(entry) ? "folder" : "file";
      entries.push({
        entryId: String(entry.entryId),
        path,
        name: entry.name,
        kind,
        sizeBytes: Number(entry.sizeBytes),
        ...unreadableField(entry),
      });
      output.line(isFolder(entry) ? `${path}/` : path);
    }
    if (entries.length === 0 && /[*?]/.test(text))
      output.note("Nothing found. There are no wildcards: type parts of the name, such as .pdf");
    output.document({ entries });
  },
};

/** Waits while answers are incomplete, because a script would take a part for the whole. */
async function* findAll(session: Session, text: string, signal: AbortSignal): AsyncGenerator<FoundEntry> {
  let cursor = 0n;
  for (let waitedMs = 0; waitedMs < incompleteMsMax;) {
    const request = { text, cursor, limit: pageEntries };
    const page = await withRetries(() => session.drive.search(request, { signal }), signal);
    if (page.isIncomplete) {
      await delay(500, undefined, { signal });
      waitedMs += 500;
      continue;
    }
    yield* page.entries;
    if (page.cursor === 0n) return;
    cursor = page.cursor;
  }
  throw new HoldfastError(
    "unavailable",
    "The cluster has just started and is still reading names. Try again in a minute.",
  );
}
