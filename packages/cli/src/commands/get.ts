import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { defineCommand, type CommandContext } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { displayPath } from "../local/escaped-name.ts";
import { locally } from "../local/local-failure.ts";
import { isLocalFolder } from "../local/local-folder.ts";
import { stdoutUntilClosed } from "../output.ts";
import { atOption, earlierVersionMessage, openSessionAt, withExactTime } from "../past-entries.ts";
import { entryAt, isFolder, remoteEntry, remotePath, splitPath } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { timeHelp } from "../time-value.ts";
import { contentOf, downloadFile, streamFile } from "../transfer/download-file.ts";
import { downloadTree, placeIn, type Wanted } from "../transfer/download-tree.ts";
import { downloadZip } from "../transfer/download-zip.ts";
import { Openings } from "../transfer/openings.ts";
import { FinalError } from "../transfer/retry.ts";
import { reportSkippedShares } from "../transfer/skipped-shares.ts";
import { requireNoProblems, TransferReport, withFolderContents } from "../transfer/transfer-report.ts";
import { localEntry, remoteText } from "../values.ts";

export const get = defineCommand({
  name: "get",
  summary: "download files or folders",
  details: `Files of the same size and date are skipped, so an interrupted download can resume. "/" contains only your own files; other files are in "/Team folders" and "/Shared with me". ${timeHelp}`,
  arguments: {
    remote: {
      value: remoteText,
      isRepeated: true,
      help: "files or folders; FOLDER/. means the contents of the folder",
    },
    local: {
      value: localEntry,
      isOptional: true,
      help: "the target folder, the target path of a single item, or - for standard output. If you omit it, a single REMOTE is saved in the current folder without overwriting anything",
    },
  },
  options: {
    recursive: { short: "r", help: "download folders and their contents" },
    checksum: { help: "compare files by content instead of size and date" },
    zip: { help: "save everything as the zip file LOCAL" },
    at: atOption,
  },
  examples: [
    "holdfast get /notes.txt",
    "holdfast get -r /Photos/. ./photos  # brings ./photos up to date",
    "holdfast get --zip /Photos /notes.txt all.zip",
    "holdfast get -r --at 2h /Photos ./photos-before  # as they were two hours ago",
  ],
  async run({ remote: sources, local: target, recursive, checksum, zip, at }, context, words) {
    if (zip && target === undefined)
      throw new UsageError("Specify the zip file as the last argument: holdfast get --zip REMOTE... FILE.zip");
    const local = target ?? ".";
    const remotes = sources.map(remotePathOf);
    const session = await openSessionAt(at);
    if (zip || (recursive && local !== "-"))
      await reportSkippedShares(session, { remotes, isStdoutTaken: local === "-" }, context);
    if (zip) return downloadZip(session, { remotes, local }, context);
    if (local === "-") return streamAll(session, remotes, context);
    const isInto = remotes.length > 1 || local.endsWith("/") || (await isLocalFolder(local));
    const wanted = await findWanted(session, sources, { local, isInto, recursive, mayOverwrite: target !== undefined });
    const targetFolder = isInto ? local : path.dirname(path.resolve(local));
    await locally(targetFolder, "written", () => mkdir(targetFolder, { recursive: true }));
    const report = new TransferReport(context);
    const openings = new Openings(session);
    if (!recursive) for (const { entry } of wanted) openings.record(entry);
    const [only] = wanted;
    if (only !== undefined && wanted.length === 1 && !isFolder(only.entry)) {
      await downloadOne(session, only, report, context.signal);
    } else {
      const download = { session, report, signal: context.signal, comparesContent: checksum };
      await downloadTree(download, wanted).catch((thrown: unknown) => {
        const resumeWords = isInto ? words : withFolderContents(words, sources[0] ?? "");
        throw report.broken(thrown, [
          "get",
          ...withExactTime(resumeWords, at),
          ...(target === undefined ? [local] : []),
        ]);
      });
    }
    await openings.finish();
    report.finish();
  },
});

/** Returns the path that an argument refers to. "/folder/." means the content of the folder. */
function remotePathOf(source: string): string {
  return remotePath(source.replace(/\/\.$/, "/"));
}

interface Destination {
  readonly local: string;
  /** Whether `local` is a folder that receives the items under their own names. */
  readonly isInto: boolean;
  readonly recursive: boolean;
  readonly mayOverwrite: boolean;
}

/** Looks up each source, and chooses its local path. Errors: `UsageError`, notFound, nameTaken. */
async function findWanted(
  session: Session,
  sources: readonly string[],
  { local, isInto, recursive, mayOverwrite }: Destination,
): Promise<readonly Wanted[]> {
  const wanted: Wanted[] = [];
  for (const source of sources) {
    const remote = remotePathOf(source);
    const entry = await entryAt(session, remote);
    if (isFolder(entry) && !recursive)
      throw new UsageError(`${remote} is a folder. Use -r to download it with its contents.`);
    const isContentOnly = remote === "/" || source.endsWith("/.");
    const top = Buffer.from(path.resolve(local));
    const localPath = isInto && !isContentOnly ? await placeIn(top, session, remote, splitPath(remote).name) : top;
    if (!mayOverwrite && existsSync(localPath))
      throw new HoldfastError(
        "nameTaken",
        `${displayPath(localPath)} already exists, so nothing was downloaded. To overwrite it, add "." as the last argument.`,
      );
    wanted.push({ entry, path: remote, localPath });
  }
  return wanted;
}

export const cat = defineCommand({
  name: "cat",
  summary: "write files to standard output",
  arguments: { path: { value: remoteEntry, isRepeated: true, help: "files" } },
  examples: ["holdfast cat /notes.txt | less"],
  async run({ path: paths }, context) {
    await streamAll(await openSession(), paths, context);
  },
});

/** Downloads a single file. Unlike a download of several files, it stops at the first error. */
async function downloadOne(session: Session, file: Wanted, report: TransferReport, signal: AbortSignal): Promise<void> {
  try {
    const content = contentOf(session, file.entry);
    report.noteEarlierVersion(file);
    const progress = report.file(file.path, content.sizeBytes);
    await downloadFile(session, content, { localPath: file.localPath, progress, signal });
    report.done(file, content.sizeBytes);
  } catch (error) {
    throw withPath(file.path, error);
  }
}

/** Writes files to standard output. Like cat(1), it reports an unreadable file and continues with the next file. */
async function streamAll(session: Session, remotes: readonly string[], context: CommandContext): Promise<void> {
  const openings = new Openings(session);
  let errorCount = 0;
  for (const remote of remotes) {
    try {
      const file = await fileAt(session, remote);
      openings.record(file);
      if (file.past?.isEarlierVersion === true) context.output.note(`warning: ${remote}: ${earlierVersionMessage}`);
      await streamFile(session, contentOf(session, file), stdoutUntilClosed(), context.signal);
    } catch (error) {
      if (!isUnreadable(error) || remotes.length === 1) throw withPath(remote, error);
      context.output.note(`skipped: ${remote}: ${error.message}`);
      errorCount++;
    }
  }
  await openings.finish();
  requireNoProblems(errorCount);
}

function isUnreadable(error: unknown): error is HoldfastError {
  return error instanceof FinalError || isHoldfastError(error, "dataLoss");
}

/** Adds the file's path to the message of an error that says that the file is unreadable. */
function withPath(remote: string, error: unknown): unknown {
  return isUnreadable(error) ? new HoldfastError(error.kind, `${remote}: ${error.message}`, { cause: error }) : error;
}

async function fileAt(session: Session, remote: string): Promise<Entry> {
  const entry = await entryAt(session, remote);
  if (isFolder(entry)) throw new HoldfastError("precondition", `${remote} is a folder, not a file.`);
  return entry;
}
