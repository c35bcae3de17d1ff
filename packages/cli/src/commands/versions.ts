import path from "node:path";
import { formatBytes, HoldfastError, modifiedTimeOf, parseId, sumOf } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { safeLocalName } from "../local/escaped-name.ts";
import { isLocalFolder } from "../local/local-folder.ts";
import { joinLocal } from "../local/walk-local.ts";
import { formatTable, formatTime, isoTime, stdoutUntilClosed } from "../output.ts";
import { entryAt, remoteEntry } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { contentOf, downloadFile, streamFile } from "../transfer/download-file.ts";
import { newRequestId, withRetries } from "../transfer/retry.ts";
import { TransferReport } from "../transfer/transfer-report.ts";
import { unreadableField, unreadableLabel } from "../transfer/unreadable.ts";
import { anyText, localEntry } from "../values.ts";
import { consentOption, sendConfirmed } from "./consent.ts";

const fileArgument = { path: { value: remoteEntry, help: "a file" } } as const;
const versionArguments = {
  ...fileArgument,
  id: { value: anyText("ID", "version"), help: 'the id of a version, from "holdfast versions ls"' },
} as const;

/** Opens a session, and looks up a file with all its versions or with the given one. */
async function namedFile(remote: string, only?: { readonly versionId: bigint }) {
  const session = await openSession();
  const entry = await entryAt(session, remote);
  const { versions } = await withRetries(() => session.drive.listVersions({ entryId: entry.entryId, ...only }));
  return { session, remote, entry, versions };
}

/**
 * Like `namedFile`, but also finds one version, and returns the fields of a request that changes that version. Errors:
 * `notFound`.
 */
async function namedVersion({ path: remote, id }: { readonly path: string; readonly id: string }) {
  const file = await namedFile(remote, { versionId: BigInt(parseId(id) ?? 0) });
  const [version] = file.versions;
  if (version === undefined)
    throw new HoldfastError(
      "notFound",
      `${file.remote} has no version ${id}. To list its versions, use "holdfast versions ls".`,
    );
  const request = { requestId: newRequestId(), entryId: file.entry.entryId, versionId: version.versionId };
  return { ...file, id, version, request };
}

export const versionsLs = defineCommand({
  name: "versions ls",
  summary: "show the version history of a file, newest first",
  arguments: fileArgument,
  examples: ["holdfast versions ls /notes.txt"],
  async run(given, { output }) {
    const { versions } = await namedFile(given.path);
    const olderBytes = sumOf(versions, (one) => (one.isCurrent || one.isShared ? 0 : Number(one.sizeBytes)));
    output.document({
      versions: versions.map((version) => ({
        versionId: String(version.versionId),
        sizeBytes: Number(version.sizeBytes),
        modifiedAt: isoTime(modifiedTimeOf(version)),
        arrivedAt: isoTime(version.arrivedAtMs),
        by: version.authorEmail,
        ...(version.isFromLink === true && { isFromLink: true }),
        isCurrent: version.isCurrent,
        isKept: version.isKept,
        name: version.name,
        ...(version.retainUntilMs !== undefined && { lockedUntil: isoTime(version.retainUntilMs) }),
        ...(version.hasLegalHold === true && { hasLegalHold: true }),
        ...unreadableField(version),
      })),
      olderBytes,
    });
    const rows = versions.map((version) => [
      Number(version.versionId),
      formatBytes(Number(version.sizeBytes)),
      formatTime(version.arrivedAtMs),
      version.authorName ||
        version.authorEmail ||
        (version.isFromLink === true ? "through a link" : "a deleted account"),
      [
        version.isCurrent && "current",
        version.isKept && "pinned",
        version.retainUntilMs !== undefined && `locked until ${formatTime(version.retainUntilMs)}`,
        version.hasLegalHold === true && "legal hold",
        unreadableLabel(version),
        version.name,
      ]
        .filter(Boolean)
        .join(", "),
    ]);
    output.line(formatTable(["ID", "SIZE", "STORED", "BY", "NOTE"], rows));
    if (versions.length > 1) output.line(`Older versions use ${formatBytes(olderBytes)}.`);
  },
});

export const versionsGet = defineCommand({
  name: "versions get",
  summary: "download a version",
  arguments: {
    ...versionArguments,
    local: { value: localEntry, help: "a file or a folder to write to, or - for standard output" },
  },
  examples: ["holdfast versions get /notes.txt 12 old-notes.txt"],
  async run({ local, ...given }, context) {
    const { session, remote, entry, version } = await namedVersion(given);
    const { versionId, sizeBytes, sha256, modifiedAtMs, earlyModifiedAtMs, unreadable } = version;
    const content = contentOf(session, {
      ...entry,
      versionId,
      sizeBytes,
      sha256,
      modifiedAtMs,
      earlyModifiedAtMs,
      unreadable,
    });
    if (local === "-") return streamFile(session, content, stdoutUntilClosed(), context.signal);
    const isInto = local.endsWith("/") || (await isLocalFolder(local));
    const top = Buffer.from(path.resolve(local));
    const localPath = isInto ? joinLocal(top, safeLocalName(entry.name)) : top;
    const report = new TransferReport(context);
    const progress = report.file(remote, content.sizeBytes);
    await downloadFile(session, content, { localPath, progress, signal: context.signal });
    report.done({ path: remote, localPath }, content.sizeBytes);
    report.finish();
  },
});

export const versionsRestore = defineCommand({
  name: "versions restore",
  summary: "restore an older version as the current version",
  arguments: versionArguments,
  options: { yes: consentOption },
  examples: ["holdfast versions restore /notes.txt 12"],
  async run({ yes, ...given }, context) {
    const { output } = context;
    const { session, remote, id, request } = await namedVersion(given);
    const { entry } = await sendConfirmed(session.drive.restoreVersion, request, { ...context, yes });
    output.document({ path: remote, versionId: String(entry?.versionId) });
    output.line(`Restored version ${id} of ${remote}.`);
  },
});

export const versionsPin = defineCommand({
  name: "versions pin",
  summary: "pin a version so that it is never deleted automatically",
  arguments: versionArguments,
  options: { name: { value: anyText("NAME"), help: "give the version a name" }, off: { help: "unpin the version" } },
  examples: ['holdfast versions pin /contract.odt 12 --name "As signed"'],
  async run({ name, off, ...given }, { output }) {
    const isKept = !off;
    if (!isKept && name !== undefined)
      throw new UsageError("--name cannot be combined with --off, because only pinned versions have names.");
    const { session, remote, id, request } = await namedVersion(given);
    await withRetries(() => session.drive.keepVersion({ ...request, isKept, name }));
    output.document({ path: remote, versionId: id, isKept });
    output.line(`Version ${id} is ${isKept ? "pinned" : "no longer pinned"}.`);
  },
});

export const versionsRm = defineCommand({
  name: "versions rm",
  summary: "delete an older version permanently",
  arguments: versionArguments,
  examples: ["holdfast versions rm /notes.txt 12"],
  async run(given, { output }) {
    const { session, remote, id, version, request } = await namedVersion(given);
    if (version.isKept && !version.isCurrent) {
      const advice = `Unpin it first with "holdfast versions pin PATH ${id} --off".`;
      throw new HoldfastError("precondition", `Version ${id} is pinned, so it was not deleted. ${advice}`);
    }
    await withRetries(() => session.drive.purgeVersion(request));
    output.document({ path: remote, versionId: id });
    output.line(`Permanently deleted version ${id}.`);
  },
});
