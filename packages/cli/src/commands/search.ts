import { setTimeout as delay } from "node:timers/promises";
import { create } from "@bufbuild/protobuf";
import { encodeFileTime, fileKinds, HoldfastError, ignoreHoldfastError, minuteMs, must } from "@holdfast/base";
import { IndexState, type SearchRequest, type SearchResponse } from "@holdfast/proto/drive/v1/drive";
import type { FoundEntry } from "@holdfast/proto/master/v1/entries";
import { SearchFilterSchema } from "@holdfast/proto/master/v1/search";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { folderAt, isFolder, joinPath, remoteEntry } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { parseTime } from "../time-value.ts";
import { withRetries } from "../transfer/retry.ts";
import { unreadableField } from "../transfer/unreadable.ts";
import { anyText, oneOf, optionalBigInt, size, type Value } from "../values.ts";

const pageEntries = 200;
const nearNamesMax = 5;
const incompleteMsMax = minuteMs;
const pollMs = 500;

type Question = Pick<SearchRequest, "text" | "filter" | "isNamesOnly">;

/** A reason why the search may have missed matches inside files. `state` is for `--json`, and `note` is for people. */
interface IndexGap {
  readonly state: "filling" | "scanning" | "full" | "off";
  readonly note: string;
}

const indexGaps: Partial<Record<IndexState, IndexGap>> = {
  [IndexState.FILLING]: {
    state: "filling",
    note: "Some files are still being indexed, so more results may appear later.",
  },
  [IndexState.SCANNING]: {
    state: "scanning",
    note: "Images and scans are still being indexed, so more results may appear later.",
  },
  [IndexState.FULL]: {
    state: "full",
    note: "The search index is full, so the contents of some files were not searched.",
  },
  [IndexState.OFF]: { state: "off", note: "Only names were searched, because search inside files is turned off." },
};

/** Parses the time in a filter, such as a date or an age. See `encodeFileTime`. */
const moment: Value<bigint> = {
  name: "WHEN",
  parse: (text) => BigInt(encodeFileTime(parseTime(text, Date.now(), -Infinity))),
};

export const search = defineCommand({
  name: "search",
  summary: "find files and folders by name, content, type, date or size",
  details:
    "Items with matching names are listed first, followed by files with matching comments or contents, with an excerpt. Words also match folder names, plurals and the beginnings of words. The trash is not searched. * matches any text, ? matches one character, and double quotes match an exact word or phrase. Put wildcards and phrases in single quotes so that the shell does not interpret them.",
  arguments: {
    text: {
      value: anyText(),
      isRepeated: true,
      isOptional: true,
      help: "words that the name, path or content must contain, in any order; optional if you use a filter",
    },
  },
  options: {
    in: { value: remoteEntry, help: "only items in this folder and its subfolders" },
    by: { value: anyText("EMAIL"), help: "only files that this person changed last" },
    type: {
      value: { ...oneOf(...fileKinds), name: "TYPE" },
      isRepeated: true,
      help: `only this type: ${fileKinds.join(", ")}`,
    },
    since: { value: moment, help: "only items modified on or after this date, or within this time, such as 7d" },
    before: { value: moment, help: "only items modified before this date, or longer ago than this time" },
    minSize: { value: size, help: "only files of at least this size" },
    maxSize: { value: size, help: "only files of at most this size" },
    namesOnly: { help: "search names only, not the contents of files" },
  },
  examples: [
    "holdfast search invoice 2026",
    "holdfast search plan --in /Projects --by ada@example.org",
    "holdfast search '*.pdf' --since 2026-01-01",
    "holdfast search --type video --min-size 1GB",
  ],
  async run(given, { output, signal }) {
    const text = given.text.join(" ");
    const { type: kinds, since: modifiedFromMs, before: modifiedBeforeMs, minSize, maxSize } = given;
    const sizeFromBytes = optionalBigInt(minSize);
    const sizeBelowBytes = maxSize === undefined ? undefined : BigInt(maxSize + 1);
    const isFiltered = [given.in, given.by, kinds[0], given.since, given.before, minSize, maxSize].some(
      (option) => option !== undefined,
    );
    if (given.text.length === 0 && !isFiltered)
      throw new UsageError(
        "Specify words to search for, or a filter such as --type pdf.\nFor details, run: holdfast help search",
      );
    const conditions = { kinds: [...kinds], modifiedFromMs, modifiedBeforeMs, sizeFromBytes, sizeBelowBytes };
    const session = await openSession();
    const folderId = given.in === undefined ? undefined : (await folderAt(session, given.in)).entryId;
    const filter = isFiltered
      ? create(SearchFilterSchema, { ...conditions, folderId, changedByEmail: given.by })
      : undefined;
    const question = { text, filter, isNamesOnly: given.namesOnly };
    const entries = [];
    let gap: IndexGap | undefined;
    for await (const page of findAll(session, question, signal)) {
      gap ??= indexGaps[page.indexState];
      for (const found of page.entries) {
        const result = resultOf(found);
        entries.push(result);
        output.line(result.kind === "folder" ? `${result.path}/` : result.path);
        // Excerpts go to standard error, so that a pipe receives only paths.
        if (result.excerpt !== undefined && !output.isJson) output.note(`  ${markedExcerpt(found)}`);
      }
    }
    output.document({ entries, isIndexComplete: gap === undefined, ...(gap && { indexState: gap.state }) });
    if (output.isJson) return;
    if (entries.length === 0) output.note(await nothingFoundNote(session, question, signal));
    if (gap !== undefined) output.note(gap.note);
  },
});

/**
 * Returns the "Nothing found" message, with suggestions of similar names. If the request for suggestions fails, they
 * are omitted, because the search itself has succeeded.
 */
export async function nothingFoundNote(session: Session, question: Question, signal: AbortSignal): Promise<string> {
  const request = { ...question, allowsTypos: true, limit: nearNamesMax };
  const near = await session.drive.search(request, { signal }).catch(ignoreHoldfastError);
  const paths = near?.entries.map((found) => `\n  ${resultOf(found).path}`) ?? [];
  return paths.length === 0 ? "Nothing found." : `Nothing found. Similar names:${paths.join("")}`;
}

function resultOf({ entry: found, folderPath, excerpt, threadId }: FoundEntry) {
  const entry = must(found, "a match has its entry");
  return {
    entryId: String(entry.entryId),
    path: joinPath(folderPath, entry.name),
    name: entry.name,
    kind: isFolder(entry) ? "folder" : "file",
    sizeBytes: Number(entry.sizeBytes),
    ...(excerpt.length > 0 && { excerpt: excerpt.map(({ text }) => text).join("") }),
    ...(threadId !== 0n && { threadId: String(threadId) }),
    ...unreadableField(entry),
  };
}

function markedExcerpt({ excerpt, threadId }: FoundEntry): string {
  const marked = excerpt.map(({ text, isMatch }) => (isMatch ? `[${text}]` : text)).join("");
  return threadId === 0n ? marked : `Comment in thread ${threadId}: ${marked}`;
}

/**
 * Yields the pages of search results. Waits while the cluster is still loading file names, because a script would
 * mistake partial results for complete results. Throws `unavailable` after waiting for a minute.
 */
async function* findAll(session: Session, question: Question, signal: AbortSignal): AsyncGenerator<SearchResponse> {
  let cursor = 0n;
  for (let waitedMs = 0; waitedMs < incompleteMsMax;) {
    const request = { ...question, cursor, limit: pageEntries };
    const page = await withRetries(() => session.drive.search(request, { signal }), signal);
    if (page.isIncomplete) {
      await delay(pollMs, undefined, { signal });
      waitedMs += pollMs;
      continue;
    }
    yield page;
    if (page.cursor === 0n) return;
    cursor = page.cursor;
  }
  throw new HoldfastError("unavailable", "The cluster is still loading file names. Try again in a minute.");
}
