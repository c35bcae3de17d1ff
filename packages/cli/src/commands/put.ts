import { createReadStream, existsSync, type Stats } from "node:fs";
import { stat } from "node:fs/promises";
import path from "node:path";
import type { Readable } from "node:stream";
import { deltaLimits, formatBytes, handledElsewhere, HoldfastError, ignoreSystemError } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { defineCommand, type CommandContext } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { escapeName } from "../local/escaped-name.ts";
import { localFailure, locally } from "../local/local-failure.ts";
import { isLocalFolder } from "../local/local-folder.ts";
import type { LinkPolicy } from "../local/plan.ts";
import { walkLocal, type Found } from "../local/walk-local.ts";
import { entryAt, findEntry, folderAt, isFolder, joinPath, remotePath, splitPath } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { TransferReport, withFolderContents } from "../transfer/transfer-report.ts";
import { uploadFile, uploadStream } from "../transfer/upload-file.ts";
import { isInterruption, type UploadTarget } from "../transfer/upload-parts.ts";
import { remoteFolder, uploadTree, type NamedFile } from "../transfer/upload-tree.ts";
import { localEntry, oneOf, remoteText } from "../values.ts";
import { makeFolder } from "./change.ts";

export const put = defineCommand({
  name: "put",
  summary: "upload files or folders",
  details:
    "If a file already exists, it gets a new version. When you upload a folder, files with the same size and date are skipped, so you can resume an interrupted upload by running the command again.",
  arguments: {
    local: {
      value: localEntry,
      isRepeated: true,
      help: "files or folders; FOLDER/. means the contents of the folder, and - means standard input",
    },
    remote: {
      value: remoteText,
      default: "/",
      help: "the target folder, or the target path of a single item; required with more than one LOCAL",
    },
  },
  options: {
    recursive: { short: "r", help: "upload folders and their contents" },
    checksum: { help: "compare files by content instead of size and date" },
    links: {
      value: oneOf("follow", "skip"),
      help: "how to handle symbolic links (default: skip them with a warning)",
    },
    noClobber: { help: "never replace an existing file" },
  },
  examples: [
    "holdfast put notes.txt",
    "holdfast put -r ./photos/. /Photos  # brings /Photos up to date",
    "tar c work | holdfast put - /work.tar",
  ],
  async run({ local: sources, remote: target, links, recursive, checksum, noClobber }, context, words) {
    const remote = remoteTarget(target);
    const session = await openSession();
    const existing = await findEntry(session, remote);
    const isInto = target.endsWith("/") || sources.length > 1 || (existing !== undefined && isFolder(existing));
    if (isInto && existing !== undefined && !isFolder(existing))
      throw new HoldfastError("precondition", `${remote} is a file. Nothing was uploaded.`);
    const place: Place = { remote, existing, isInto, conflict: noClobber ? "fail" : "replace" };
    const [only = ""] = sources;
    if (sources.includes("-")) {
      if (sources.length > 1 || isInto)
        throw new UsageError(
          "Standard input must be the only source, and its target must be a file: holdfast put - /folder/name",
        );
      await putStream(session, process.stdin, { ...place, parentId: await parentIdOf(session, place) }, context);
      return;
    }
    if (sources.length === 1) {
      const info = await locally(only, "read", () => stat(only));
      if (!info.isDirectory()) return putOne(session, { source: only, info, words }, place, context);
    }
    if (!recursive) await requireNoFolders(sources);
    await putMany(session, { sources, links: links ?? "report", words, comparesContent: checksum }, place, context);
  },
});

/**
 * Normalises the remote target of an upload. Throws `UsageError` if the target is a relative path that also exists
 * locally. Without this check, `put *.jpg` would use the last image as the target for the other images.
 */
function remoteTarget(target: string): string {
  if (target.startsWith("/") || !existsSync(target)) return remotePath(target);
  const hasDotPrefix = /^\.\.?\/./.test(target);
  throw new UsageError(
    hasDotPrefix
      ? `${target} is a local path, but the last argument must be the remote target. To upload it, add / as the last argument. Nothing was uploaded.`
      : `${target} also exists locally, so nothing was uploaded. To use it as the remote target, write ${remotePath(target)}. To upload it, add / as the last argument.`,
  );
}

/** Tells the user once that a proxy limits the size of requests, which makes uploads slower. */
function tellBodyLimit({ bodyLimit }: Session, { output }: CommandContext): void {
  if (Number.isFinite(bodyLimit.bytesMax))
    output.note(
      `A proxy in front of the server limits requests to ${formatBytes(bodyLimit.bytesMax)}, which slows down uploads. Its administrator can remove the limit (nginx: client_max_body_size 0).`,
    );
}

/** The target of an upload. */
interface Place {
  readonly remote: string;
  readonly existing: Entry | undefined;
  /**
   * True if `remote` is the folder to upload into, which is created if necessary. False if `remote` is the path of the
   * new file or folder itself.
   */
  readonly isInto: boolean;
  readonly conflict: UploadTarget["conflict"];
}

async function requireNoFolders(sources: readonly string[]): Promise<void> {
  for (const source of sources) {
    if (await isLocalFolder(source))
      throw new UsageError(`${source} is a folder. Use -r to upload it with its contents.`);
  }
}

/**
 * Returns the name that a source gets on the server. Returns "" for "folder/.", because only the contents of that
 * folder are uploaded.
 */
function ownName(source: string): string {
  if (/(^|\/)\.\/?$/.test(source)) return "";
  return escapeName(Buffer.from(path.basename(path.resolve(source))));
}

/** Returns the id of the folder that receives a single file. A folder to upload into is created if necessary. */
async function parentIdOf(session: Session, { remote, existing, isInto }: Place): Promise<bigint> {
  if (isInto) return existing?.entryId ?? makeFolder(session, remote, true);
  return (await folderAt(session, splitPath(remote).folder)).entryId;
}

async function putOne(
  session: Session,
  { source, info, words }: { readonly source: string; readonly info: Stats; readonly words: readonly string[] },
  place: Place,
  context: CommandContext,
): Promise<void> {
  const name = place.isInto ? ownName(source) : splitPath(place.remote).name;
  const remote = place.isInto ? joinPath(place.remote, name) : place.remote;
  const parentId = await parentIdOf(session, place);
  // A pipe such as <(command) has no size and can be read only once.
  if (!info.isFile()) return putStream(session, createReadStream(source), { ...place, remote, parentId }, context);
  // Only a large file is compared with the file that it replaces.
  const existing = info.size > deltaLimits.fileBytesMin ? await findEntry(session, remote) : undefined;
  const report = new TransferReport(context);
  const progress = report.file(name, info.size);
  const localPath = Buffer.from(source);
  try {
    await uploadFile(session, localPath, {
      parentId,
      name,
      conflict: place.conflict,
      existing,
      progress,
      signal: context.signal,
    });
  } catch (thrown) {
    throw isInterruption(thrown) ? report.broken(thrown, ["put", ...words]) : thrown;
  }
  report.done({ path: remote, localPath }, info.size);
  tellBodyLimit(session, context);
  report.finish();
}

async function putStream(
  session: Session,
  source: Readable,
  { remote, parentId, conflict }: Pick<Place, "remote" | "conflict"> & { readonly parentId: bigint },
  context: CommandContext,
): Promise<void> {
  await uploadStream(session, source, { parentId, name: splitPath(remote).name, conflict, signal: context.signal });
  tellBodyLimit(session, context);
  context.output.document({ path: remote });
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
  // Count the files in the background, because the totals are only needed to show a percentage. Errors are ignored
  // here, because the upload visits the same files and reports the same errors.
  if (process.stderr.isTTY) countAll(found(), report, signal).catch(handledElsewhere);
  try {
    const { comparesContent } = what;
    await uploadTree({ session, report, signal, conflict: place.conflict, comparesContent, into }, found());
  } catch (thrown) {
    const resumeWords = place.isInto ? what.words : withFolderContents(what.words, what.sources[0] ?? "");
    throw report.broken(thrown, ["put", ...resumeWords]);
  }
  tellBodyLimit(session, context);
  report.finish();
}

/**
 * Yields all files and folders that the arguments name. `onlyName` is the remote name if a single folder is uploaded
 * under a new name.
 */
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
        const message = `${source} has the same name as an earlier argument and would overwrite it.`;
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

/** Removes the "." components of a folder's path, so that they do not appear in the paths that are printed. */
function withoutDots(source: string): string {
  return source.replaceAll(/(?<=.)\/\.(?=\/|$)/g, "");
}

async function countAll(found: ReturnType<typeof findAll>, report: TransferReport, signal: AbortSignal): Promise<void> {
  let [files, bytes] = [0, 0];
  for await (const one of found) {
    if (signal.aborted) return;
    if (one.kind !== "file" && one.kind !== "named") continue;
    files += 1;
    bytes += (await stat(one.path).catch(ignoreSystemError))?.size ?? 0;
  }
  report.setTotals(files, bytes);
}
