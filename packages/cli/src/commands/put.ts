import { createReadStream, type Stats } from "node:fs";
import { stat } from "node:fs/promises";
import path from "node:path";
import type { Readable } from "node:stream";
import { formatBytes, HoldfastError } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { parseWords } from "../arguments.ts";
import type { Command, CommandContext } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { escapeName } from "../local/escaped-name.ts";
import { locally, localFailure } from "../local/local-failure.ts";
import type { LinkPolicy } from "../local/plan.ts";
import { walkLocal, type Found } from "../local/walk-local.ts";
import { entryAt, findEntry, folderAt, isFolder, remotePath, splitPath } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { TransferReport } from "../transfer/transfer-report.ts";
import { uploadFile, uploadStream } from "../transfer/upload-file.ts";
import { isInterruption } from "../transfer/upload-parts.ts";
import { remoteFolder, uploadTree, type NamedFile } from "../transfer/upload-tree.ts";
import { makeFolder } from "./change.ts";

const rules = {
  recursive: { type: "boolean", short: "r" },
  "no-clobber": { type: "boolean" },
  checksum: { type: "boolean" },
  links: { type: "string" },
} as const;

export const put: Command = {
  usage: "put [-r] [--checksum] [--links follow|skip] [--no-clobber] LOCAL... REMOTE",
  summary: "upload files or folders (- is standard input)",
  async run(words, context) {
    const parsed = parseWords(words, rules, { min: 2, max: 100_000, usage: put.usage });
    const target = parsed.positionals.at(-1) ?? "";
    const sources = parsed.positionals.slice(0, -1);
    const links = linkPolicyOf(parsed.text("links"));
    const session = await openSession();
    const remote = remotePath(target);
    const existing = await findEntry(session, remote);
    const isInto = target.endsWith("/") || sources.length > 1 || (existing !== undefined && isFolder(existing));
    if (isInto && existing !== undefined && !isFolder(existing))
      throw new HoldfastError("precondition", `${remote} is a file. Nothing was uploaded.`);
    const place: Place = { remote, existing, isInto, isClobbering: !parsed.flag("no-clobber") };
    const [only = ""] = sources;
    if (sources.includes("-")) {
      if (sources.length > 1 || isInto)
        throw new UsageError("Standard input goes to one remote file: holdfast put - /folder/name");
      await putStream(session, process.stdin, place, context);
      return;
    }
    if (sources.length === 1) {
      const info = await locally(only, "read", () => stat(only));
      if (!info.isDirectory()) return putOne(session, { source: only, info, words }, place, context);
    }
    if (!parsed.flag("recursive")) await requireNoFolders(sources);
    await putMany(session, { sources, links, words, comparesContent: parsed.flag("checksum") }, place, context);
  },
};

/** Tells the user once that a proxy limits the size of requests, which makes uploads slower. */
function tellBodyLimit({ bodyLimit }: Session, { output }: CommandContext): void {
  if (Number.isFinite(bodyLimit.bytesMax))
    output.note(
      `Uploads went in pieces of ${formatBytes(bodyLimit.bytesMax)}: the proxy in front of the server takes no larger ones. Its administrator can make them faster (nginx: client_max_body_size 0).`,
    );
}

/** The target of an upload. */
interface Place {
  readonly remote: string;
  readonly existing: Entry | undefined;
  /**
   * True: upload into the folder at this path, and create it if needed. False: use this path for the uploaded entry.
   */
  readonly isInto: boolean;
  readonly isClobbering: boolean;
}

function linkPolicyOf(text: string | undefined): LinkPolicy {
  if (text === undefined) return "report";
  if (text === "follow" || text === "skip") return text;
  throw new UsageError(`--links is "follow" or "skip", not "${text}".`);
}

async function requireNoFolders(sources: readonly string[]): Promise<void> {
  for (const source of sources) {
    const info = await stat(source).catch(() => undefined);
    if (info?.isDirectory() === true)
      throw new UsageError(`${source} is a folder; use -r to upload it with all it holds.`);
  }
}

/** The name on the server if no other was given; empty for "folder/.", which means the content of the folder. */
function ownName(source: string): string {
  if (/(^|\/)\.\/?$/.test(source)) return "";
  return escapeName(Buffer.from(path.basename(path.resolve(source))));
}

async function putOne(
  session: Session,
  { source, info, words }: { readonly source: string; readonly info: Stats; readonly words: readonly string[] },
  place: Place,
  context: CommandContext,
): Promise<void> {
  const name = place.isInto ? ownName(source) : splitPath(place.remote).name;
  // A pipe such as <(command) has no size and can be read only once.
  if (!info.isFile()) {
    const at = place.isInto ? { ...place, remote: `${place.remote}/${name}` } : place;
    return putStream(session, createReadStream(source), at, context);
  }
  const parentId = place.isInto
    ? (place.existing?.entryId ?? (await makeFolder(session, place.remote, true)))
    : (await folderAt(session, splitPath(place.remote).folder)).entryId;
  const report = new TransferReport(context);
  const progress = report.file(name, info.size);
  const conflict = place.isClobbering ? "replace" : "fail";
  const localPath = Buffer.from(source);
  try {
    await uploadFile(session, localPath, { parentId, name, conflict, progress, signal: context.signal });
  } catch (thrown) {
    throw isInterruption(thrown) ? report.broken(thrown, ["put", ...words]) : thrown;
  }
  report.done(
    { path: place.isInto ? `${place.remote}/${name}`.replace("//", "/") : place.remote, localPath },
    info.size,
  );
  tellBodyLimit(session, context);
  report.finish();
}

async function putStream(session: Session, source: Readable, place: Place, context: CommandContext): Promise<void> {
  const { folder, name } = splitPath(place.remote);
  const parentId = (await folderAt(session, folder)).entryId;
  const conflict = place.isClobbering ? "replace" : "fail";
  await uploadStream(session, source, { parentId, name, conflict, signal: context.signal });
  tellBodyLimit(session, context);
  context.output.document({ path: place.remote });
}

async function putMany(
  session: Session,
  what: {
    readonly sources: readonly string[];
    readonly links: LinkPolicy;
    readonly words: readonly string[];
    readonly comparesContent: boolean;
  },
  place: Place,
  context: CommandContext,
): Promise<void> {
  const { folder, name } = splitPath(place.remote);
  const intoPath = place.isInto ? place.remote : folder;
  if (intoPath !== "/") await makeFolder(session, intoPath, true);
  const into = remoteFolder({ session, signal: context.signal }, await entryAt(session, intoPath), intoPath);
  const found = (): ReturnType<typeof findAll> => findAll(what, place.isInto ? undefined : name);
  const report = new TransferReport(context);
  const { signal } = context;
  // The totals are only needed for the percentage on a terminal, so do not wait for them.
  if (process.stderr.isTTY) countAll(found(), report, signal).catch(() => undefined);
  try {
    const { comparesContent } = what;
    await uploadTree({ session, report, signal, isClobbering: place.isClobbering, comparesContent, into }, found());
  } catch (thrown) {
    // The folder exists now, so repeating the same command would create another one inside it.
    const nextWords = [
      "put",
      ...what.words.map((word) => (!place.isInto && word === what.sources[0] ? `${word}/.` : word)),
    ];
    throw report.broken(thrown, nextWords);
  }
  tellBodyLimit(session, context);
  report.finish();
}

/** Yields all files and folders that the arguments name. `onlyName`: name on the server if there is only one folder. */
async function* findAll(
  { sources, links }: { readonly sources: readonly string[]; readonly links: LinkPolicy },
  onlyName: string | undefined,
): AsyncGenerator<Found | NamedFile, void, undefined> {
  const taken = new Set<string>();
  for (const source of sources) {
    const local = Buffer.from(withoutDots(source));
    const name = onlyName ?? ownName(source);
    try {
      if (name !== "" && taken.has(name)) {
        const message = `${source} has the same name as one that was named before it; it would take its place.`;
        throw new HoldfastError("nameTaken", message);
      }
      taken.add(name);
      const isDirectory = (await stat(local)).isDirectory();
      if (isDirectory) yield* walkLocal({ path: local, name, parent: undefined, links });
      else yield { kind: "named", path: local, name };
    } catch (thrown) {
      yield { kind: "leftOut", path: local, failure: localFailure(thrown, local, "read") };
    }
  }
}

/** The same path without its "." parts, which would stand in the middle of every path below it. */
function withoutDots(source: string): string {
  return source.replaceAll(/(?<=.)\/\.(?=\/|$)/g, "");
}

async function countAll(found: ReturnType<typeof findAll>, report: TransferReport, signal: AbortSignal): Promise<void> {
  let [files, bytes] = [0, 0];
  for await (const one of found) {
    if (signal.aborted) return;
    if (one.kind !== "file" && one.kind !== "named") continue;
    files += 1;
    bytes += (await stat(one.path).catch(() => undefined))?.size ?? 0;
  }
  report.setTotals(files, bytes);
}
