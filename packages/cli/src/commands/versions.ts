import { stat } from "node:fs/promises";
import path from "node:path";
import { formatBytes, HoldfastError } from "@holdfast/base";
import { parseWords, type Parsed } from "../arguments.ts";
import type { Command } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { unescapeName } from "../local/escaped-name.ts";
import { joinLocal } from "../local/walk-local.ts";
import { formatTable, formatTime } from "../output.ts";
import { entryAt, remotePath } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { contentOf, downloadFile, streamFile } from "../transfer/download-file.ts";
import { newRequestId, withRetries } from "../transfer/retry.ts";
import { TransferReport } from "../transfer/transfer-report.ts";
import { unreadableField, unreadableLabel } from "../transfer/unreadable.ts";

/** The file of the argument PATH. */
async function namedFile({ positionals }: Parsed) {
  const remote = remotePath(positionals[0] ?? "");
  const session = await openSession();
  const entry = await entryAt(session, remote);
  const { versions } = await withRetries(() => session.drive.listVersions({ entryId: entry.entryId }));
  return { session, remote, entry, versions };
}

/** The version of the arguments PATH ID. */
async function namedVersion(parsed: Parsed) {
  const file = await namedFile(parsed);
  const id = parsed.positionals[1] ?? "";
  const version = file.versions.find(({ versionId }) => String(versionId) === id);
  if (version === undefined)
    throw new HoldfastError("notFound", `${file.remote} has no version ${id}; "holdfast versions ls" lists them.`);
  const request = { requestId: newRequestId(), entryId: file.entry.entryId, versionId: version.versionId };
  return { ...file, id, version, request };
}

export const versionsLs: Command = {
  usage: "versions ls PATH",
  summary: "the versions of a file, newest first",
  async run(words, { output }) {
    const { versions } = await namedFile(parseWords(words, {}, { min: 1, max: 1, usage: versionsLs.usage }));
    const olderBytes = versions.reduce(
      (sum, one) => sum + (one.isCurrent || one.isShared ? 0 : Number(one.sizeBytes)),
      0,
    );
    output.document({
      versions: versions.map((version) => ({
        versionId: String(version.versionId),
        sizeBytes: Number(version.sizeBytes),
        modifiedAt: new Date(Number(version.modifiedAtMs)).toISOString(),
        arrivedAt: new Date(Number(version.arrivedAtMs)).toISOString(),
        by: version.authorEmail,
        isCurrent: version.isCurrent,
        isKept: version.isKept,
        name: version.name,
        ...unreadableField(version),
      })),
      olderBytes,
    });
    const rows = versions.map((version) => [
      Number(version.versionId),
      formatBytes(Number(version.sizeBytes)),
      formatTime(Number(version.arrivedAtMs)),
      version.authorEmail || "a removed account",
      [version.isCurrent && "current", version.isKept && "pinned", unreadableLabel(version), version.name]
        .filter(Boolean)
        .join(", "),
    ]);
    output.line(formatTable(["ID", "SIZE", "STORED", "BY", "NOTE"], rows));
    if (versions.length > 1) output.line(`Older versions use ${formatBytes(olderBytes)}.`);
  },
};

export const versionsGet: Command = {
  usage: "versions get PATH ID LOCAL",
  summary: "download a version (- is standard output)",
  async run(words, context) {
    const parsed = parseWords(words, {}, { min: 3, max: 3, usage: versionsGet.usage });
    const { session, remote, entry, version } = await namedVersion(parsed);
    const { versionId, sizeBytes, sha256, modifiedAtMs, unreadable } = version;
    const content = contentOf({ ...entry, versionId, sizeBytes, sha256, modifiedAtMs, unreadable });
    const local = parsed.positionals[2] ?? "";
    if (local === "-") return streamFile(session, content, process.stdout, context.signal);
    const isInto = local.endsWith("/") || (await stat(local).catch(() => undefined))?.isDirectory() === true;
    const top = Buffer.from(path.resolve(local));
    const localPath = isInto ? joinLocal(top, unescapeName(entry.name)) : top;
    const report = new TransferReport(context);
    const progress = report.file(remote, content.sizeBytes);
    await downloadFile(session, content, { localPath, progress, signal: context.signal });
    report.done({ path: remote, localPath }, content.sizeBytes);
    report.finish();
  },
};

export const versionsRestore: Command = {
  usage: "versions restore PATH ID",
  summary: "store an older version as the newest",
  async run(words, { output }) {
    const parsed = parseWords(words, {}, { min: 2, max: 2, usage: versionsRestore.usage });
    const { session, remote, id, request } = await namedVersion(parsed);
    const { entry } = await withRetries(() => session.drive.restoreVersion(request));
    output.document({ path: remote, versionId: String(entry?.versionId) });
    output.line(`${remote} has the content of version ${id} now.`);
  },
};

export const versionsKeep: Command = {
  usage: "versions keep PATH ID [--name N | --off]",
  summary: "pin a version: it is never deleted automatically",
  async run(words, { output }) {
    const rules = { name: { type: "string" }, off: { type: "boolean" } } as const;
    const parsed = parseWords(words, rules, { min: 2, max: 2, usage: versionsKeep.usage });
    const [isKept, name] = [!parsed.flag("off"), parsed.text("name")];
    if (!isKept && name !== undefined) throw new UsageError("Only pinned versions have names: use --name or --off.");
    const { session, remote, id, request } = await namedVersion(parsed);
    await withRetries(() => session.drive.keepVersion({ ...request, isKept, name }));
    output.document({ path: remote, versionId: id, isKept });
    output.line(`Version ${id} is ${isKept ? "pinned" : "no longer pinned"}.`);
  },
};

export const versionsRm: Command = {
  usage: "versions rm PATH ID",
  summary: "delete an older version permanently",
  async run(words, { output }) {
    const parsed = parseWords(words, {}, { min: 2, max: 2, usage: versionsRm.usage });
    const { session, remote, id, version, request } = await namedVersion(parsed);
    if (version.isKept && !version.isCurrent) {
      const advice = `"holdfast versions keep PATH ${id} --off" unpins it`;
      throw new HoldfastError("precondition", `Version ${id} is pinned. Nothing was deleted; ${advice}.`);
    }
    await withRetries(() => session.drive.purgeVersion(request));
    output.document({ path: remote, versionId: id });
    output.line(`Version ${id} is deleted permanently.`);
  },
};
