import { formatBytes } from "@holdfast/base";
import { AccountLimitsSchema, type AccountLimits } from "@holdfast/proto/master/v1/usage";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { plainOf, type PlainOf } from "@holdfast/proto/plain";
import { defineCommand } from "../command.ts";
import { formatTable } from "../output.ts";
import { childrenOf, entryAt, isFolder, joinPath, remoteFolderPath } from "../remote-path.ts";
import { openSession } from "../session.ts";

interface Usage {
  readonly path: string;
  readonly bytes: number;
  readonly files: number;
}

function usageOf(entry: Entry, path: string): Usage {
  return isFolder(entry)
    ? { path, bytes: Number(entry.treeBytes), files: Number(entry.treeFileCount) }
    : { path, bytes: Number(entry.sizeBytes), files: 1 };
}

export const du = defineCommand({
  name: "du",
  summary: "show the size of a folder and its subfolders",
  arguments: { path: { value: remoteFolderPath, default: "/", help: "a folder" } },
  examples: ["holdfast du /Photos"],
  async run({ path }, { output }) {
    const session = await openSession();
    const top = await entryAt(session, path);
    const folders: Usage[] = [];
    if (isFolder(top)) {
      for await (const entry of childrenOf(session, top.entryId)) {
        // The server lists folders before files, so no folder follows the first file.
        if (!isFolder(entry)) break;
        folders.push(usageOf(entry, joinPath(path, entry.name)));
      }
    }
    folders.sort((one, other) => other.bytes - one.bytes);
    const whole = usageOf(top, path);
    output.document({ ...whole, folders });
    const rows = [...folders, whole].map((usage) => [formatBytes(usage.bytes), usage.files, usage.path]);
    output.line(formatTable(["SIZE", "FILES", "PATH"], rows));
  },
});

export const df = defineCommand({
  name: "df",
  summary: "show your storage usage and free space",
  examples: ["holdfast df"],
  async run(_given, { output }) {
    const usage = await (await openSession()).drive.getUsage({});
    const usedBytes = Number(usage.usedBytes);
    const freeBytes = Number(usage.freeBytes);
    const quotaBytes = Number(usage.quotaBytes);
    const parts = {
      filesBytes: Number(usage.files?.bytes ?? 0n),
      oldVersionsBytes: Number(usage.oldVersions?.bytes ?? 0n),
      trashBytes: Number(usage.trash?.bytes ?? 0n),
    };
    const limits = limitsOf(usage.limits);
    const fileCount = Number(usage.files?.fileCount ?? 0n);
    output.document({ usedBytes, freeBytes, quotaBytes, ...parts, fileCount, ...limits });
    output.line(
      formatTable(
        ["SIZE", "CATEGORY"],
        [
          [formatBytes(parts.filesBytes), "files"],
          [formatBytes(parts.oldVersionsBytes), "older versions"],
          [formatBytes(parts.trashBytes), "trash"],
          [formatBytes(usedBytes), "used"],
          [formatBytes(freeBytes), quotaBytes === 0 ? "free" : `free (storage quota: ${formatBytes(quotaBytes)})`],
        ],
      ),
    );
    if (limits === undefined) return;
    const { entryCount, entriesMax, uploadCount, uploadsMax } = limits;
    output.line(`${entryCount} of ${entriesMax} files and folders, ${uploadCount} of ${uploadsMax} unfinished uploads`);
    output.line(`${formatBytes(limits.metadataBytes)} of ${formatBytes(limits.metadataBytesMax)} metadata`);
  },
});

/** Formats an account's limits for `--json`. Returns undefined if the server did not send them. */
export function limitsOf(limits: AccountLimits | undefined): PlainOf<AccountLimits> | undefined {
  return limits && plainOf(AccountLimitsSchema, limits);
}
