/** The commands that look into an off-site snapshot, and restore a folder from it. */
import { fromBinary } from "@bufbuild/protobuf";
import { counted, formatBytes, modifiedTimeOf } from "@holdfast/base";
import {
  FolderRestoreReportSchema,
  FolderRestoreService,
  SnapshotItem_Kind,
  SnapshotListingSchema,
  type FolderRestoreReport,
  type SnapshotItem,
} from "@holdfast/proto/offsite/v1/folder_restore";
import { followJob, requireSuccess } from "../../admin/offsite-jobs.ts";
import { jobDocument, targetArgument } from "../../admin/offsite-view.ts";
import { defineCommand } from "../../command.ts";
import { exitCodes, ExitSignal } from "../../exit-code.ts";
import { formatTable, formatTime, isoTime } from "../../output.ts";
import { edgeClient, openSession } from "../../session.ts";
import { anyText, yesOption } from "../../values.ts";

const ownerHelp = "an e-mail address or the name of a team folder, as it was at the time of the snapshot";
const snapshotOption = { value: anyText("ID"), help: "the id of a snapshot, or its beginning (default: the newest)" };

const kindNames: Readonly<Partial<Record<SnapshotItem_Kind, string>>> = {
  [SnapshotItem_Kind.ACCOUNT]: "account",
  [SnapshotItem_Kind.TEAM_FOLDER]: "team folder",
  [SnapshotItem_Kind.FOLDER]: "folder",
  [SnapshotItem_Kind.FILE]: "file",
};

export const backupBrowse = defineCommand({
  name: "backup browse",
  summary: "list the accounts, team folders or files in a snapshot",
  details:
    "Without OWNER, it lists the accounts and team folders. Listing an owner's files is recorded in the timeline.",
  arguments: {
    name: targetArgument,
    owner: { value: anyText("OWNER"), isOptional: true, help: ownerHelp },
    path: { value: anyText("PATH"), default: "/", help: "one of the owner's folders" },
  },
  options: { snapshot: snapshotOption },
  examples: ["holdfast backup browse usb", "holdfast backup browse usb mia@example.org /Photos"],
  async run({ name: targetName, owner = "", path, snapshot = "" }, context) {
    const { output, signal } = context;
    const session = await openSession();
    const service = edgeClient(FolderRestoreService, session.profile);
    const readPage = async (snapshotId: string, offset: number) => {
      const { jobId } = await service.browseSnapshot({ targetName, snapshotId, owner, path, offset }, { signal });
      const job = await followJob(session, jobId, context);
      requireSuccess(job);
      return fromBinary(SnapshotListingSchema, job.result.output);
    };
    const { snapshotId, snapshotAtMs, items, totalCount } = await readPage(snapshot, 0);
    while (items.length < totalCount) items.push(...(await readPage(snapshotId, items.length)).items);
    output.document({ snapshotId, createdAt: isoTime(snapshotAtMs), items: items.map(itemDocument) });
    output.line(`Snapshot ${snapshotId.slice(0, 8)} from ${formatTime(snapshotAtMs)}`);
    const rows = items.map(({ name, kind, isDeleted, fileCount, sizeBytes, olderVersionsBytes }) => [
      name,
      `${kindNames[kind] ?? "unknown"}${isDeleted ? " (not in this cluster)" : ""}`,
      Number(fileCount),
      formatBytes(Number(sizeBytes)),
      formatBytes(Number(olderVersionsBytes)),
    ]);
    output.line(formatTable(["NAME", "KIND", "FILES", "SIZE", "OLDER VERSIONS"], rows));
  },
});

export const backupRestore = defineCommand({
  name: "backup restore",
  summary: "copy a folder, an account or a team folder from a snapshot into the cluster",
  details:
    "The files arrive in a new folder at the top of the owner's files, without their shares and links. In a team folder, all members can open them. Nothing is overwritten. Repeating the command adds only what is missing. It exits with code 8 if some files could not be restored. See /help/administration/restore-a-folder in the web app.",
  arguments: {
    target: targetArgument,
    owner: { value: anyText("OWNER"), help: ownerHelp },
    path: { value: anyText("PATH"), default: "/", help: "the folder or file to restore" },
  },
  options: {
    snapshot: snapshotOption,
    into: { value: anyText("OWNER", "user"), help: "who receives the files if their owner no longer exists" },
    name: { value: anyText("NAME"), help: "the name of the new folder" },
    noVersions: { help: "restore only the current version of each file" },
    noWait: { help: "start the job and exit" },
    yes: { ...yesOption, help: "restore even if the files become public" },
  },
  examples: [
    "holdfast backup restore usb mia@example.org /Photos --snapshot 3f09c2a4",
    "holdfast backup restore usb tom@example.org --into mia@example.org",
  ],
  async run(
    { target: targetName, owner, path, snapshot = "", into = "", name = "", noVersions, noWait, yes },
    context,
  ) {
    const { output, signal } = context;
    const session = await openSession();
    const { jobId } = await edgeClient(FolderRestoreService, session.profile).restoreFolder(
      {
        targetName,
        snapshotId: snapshot,
        owner,
        path,
        into,
        folderName: name,
        skipsOlderVersions: noVersions,
        mayPublish: yes,
      },
      { signal },
    );
    if (noWait) {
      output.document({ jobId });
      return output.note("The restore has been started. To see its progress, run: holdfast backup ls");
    }
    const job = await followJob(session, jobId, context);
    const report = fromBinary(FolderRestoreReportSchema, job.result.output);
    for (const failure of report.failures) output.note(`skipped: ${failure.path}: ${failure.reason}`);
    requireSuccess(job);
    output.line(describeReport(report));
    const summary = { messageType: "summary", ...jobDocument(job), ...reportDocument(report) };
    if (report.failureCount === 0n) return output.record(summary);
    const failed = counted(Number(report.failureCount), "item");
    throw new ExitSignal(
      exitCodes.partial,
      `${failed} could not be restored. A text file in the new folder lists them.`,
      summary,
    );
  },
});

function itemDocument({ name, kind, isDeleted, fileCount, sizeBytes, olderVersionsBytes, ...times }: SnapshotItem) {
  const modifiedAt = isoTime(modifiedTimeOf(times));
  return { name, kind: kindNames[kind], isDeleted, fileCount, sizeBytes, olderVersionsBytes, modifiedAt };
}

function reportDocument({ $typeName: _type, snapshotAtMs, failures, ...report }: FolderRestoreReport) {
  return {
    ...report,
    snapshotAt: isoTime(snapshotAtMs),
    failures: failures.map(({ path, reason }) => ({ path, reason })),
  };
}

function describeReport(report: FolderRestoreReport): string {
  const { snapshotId, snapshotAtMs, receiver, folderName, restoredFileCount, restoredBytes, presentFileCount } = report;
  const restored = `${counted(Number(restoredFileCount), "file")} (${formatBytes(Number(restoredBytes))})`;
  const source = `snapshot ${snapshotId.slice(0, 8)} (${formatTime(snapshotAtMs)})`;
  const present = presentFileCount === 0n ? "" : ` It already contained ${counted(Number(presentFileCount), "file")}.`;
  return `Restored ${restored} from ${source} into the folder "${folderName}" of ${receiver}.${present}`;
}
