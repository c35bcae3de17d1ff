import { counted, HoldfastError, s3Region } from "@holdfast/base";
import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { formatTable, formatTime, printable, type Output } from "../../output.ts";
import { folderAt, remoteFolderPath } from "../../remote-path.ts";
import { openSession, type Session } from "../../session.ts";
import { pastTime, timeHelp } from "../../time-value.ts";
import { withRetries } from "../../transfer/retry.ts";
import { anyText, duration, type Value } from "../../values.ts";
import { readSuspendedIds, suspendedLabel } from "./suspended.ts";

/** Parses `--at`. The server replaces the value 0 with its own time, because this machine's clock may differ. */
const pinnedTime: Value<number> = {
  ...pastTime,
  parse: (text) => (text.trim().toLowerCase() === "now" ? 0 : Math.max(1, pastTime.parse(text))),
};

const pointInTimeHelp = `With --at, it gives read-only access to a point-in-time view of your files for as long as the history includes that time. Use "--at now" for a consistent backup. ${timeHelp}`;

/** The options that restrict an app password or an S3 key. */
const limitOptions = {
  readOnly: { help: "allow only read access" },
  allowPermanentDelete: { help: "allow deleting permanently, in addition to moving to the trash" },
  folder: { value: remoteFolderPath, default: "/", help: "limit access to this folder, which the app sees as /" },
  expires: { value: duration, help: "expire after this time, such as 90d" },
  at: { value: pinnedTime, help: 'show the files as they were at this time, or "now"; implies --read-only' },
} as const;

const revokeOptions = {
  pauseRules: { help: "also pause the lifecycle rules that it has set; use this if it was stolen" },
};

export const appPasswordCreate = defineCommand({
  name: "app-password create",
  summary: "create a password for one app, and print it once",
  details: `An app password only gives access to files. Enter it as the password in the app, or set it as HOLDFAST_TOKEN for this command line. ${pointInTimeHelp}`,
  arguments: { name: { value: anyText(), help: "a name that identifies the app or device" } },
  options: {
    ...limitOptions,
    bypassTrash: {
      help: "delete files permanently instead of moving them to the trash; requires --allow-permanent-delete",
    },
    assistant: { help: "create a password for an AI assistant, which works only at /mcp; requires --folder" },
  },
  examples: [
    "holdfast app-password create Backup",
    'holdfast app-password create "Photo frame" --read-only --folder /Trips',
    "holdfast app-password create Backup --at now --expires 1d",
    "holdfast app-password create Assistant --assistant --read-only --folder /Notes",
  ],
  async run(given, { output }) {
    if (given.bypassTrash && !given.allowPermanentDelete)
      throw new UsageError("--bypass-trash deletes files permanently, so it also requires --allow-permanent-delete.");
    if (given.assistant && (given.allowPermanentDelete || given.at !== undefined))
      throw new UsageError("--assistant cannot be combined with --allow-permanent-delete or --at.");
    const { session, request } = await prepareCreation(given);
    if (given.assistant) {
      const { name, folderId, lifetimeMs, isReadOnly } = request;
      const limits = { folderId, lifetimeMs, mayWrite: !isReadOnly };
      const { password, mcpUrl } = await session.devices.connectAssistant({ name, ...limits });
      output.document({ name, password, mcpUrl });
      output.line(password);
      if (!output.isJson)
        output.note(`This password will not be shown again. The assistant sends it to ${mcpUrl} as a Bearer token.`);
      return;
    }
    const { password, pinnedAtMs } = await session.security.createAppPassword({
      ...request,
      bypassesTrash: given.bypassTrash,
    });
    output.document({ name: given.name, password, pinnedAtMs });
    output.line(password);
    if (!output.isJson)
      output.note(
        `This password will not be shown again. Use it with your e-mail address to sign in to ${session.profile.server} from the app.`,
      );
    notePinned(output, pinnedAtMs);
  },
});

export const appPasswordLs = defineCommand({
  name: "app-password ls",
  summary: "list your app passwords and when they were last used",
  examples: ["holdfast app-password ls"],
  async run(_given, { output }) {
    const appPasswords = await listWithSuspension("appPasswords");
    output.document({ appPasswords: appPasswords.map(documentOf) });
    if (appPasswords.length === 0) return output.line("You have no app passwords.");
    const syncHeading = appPasswords.some(({ device }) => device !== undefined) ? ["SYNC"] : [];
    const rows = appPasswords.map((one) => [...rowOf(one), ...syncHeading.map(() => describeSync(one))]);
    output.line(formatTable(["NAME", "ACCESS", "EXPIRES", "LAST USED", ...syncHeading], rows));
  },
});

export const appPasswordRevoke = defineCommand({
  name: "app-password revoke",
  summary: "revoke an app password",
  details: "Public links that were created with this app password stop working until you take them over.",
  arguments: { name: { value: anyText("NAME", "appPassword"), help: "the name of the app password" } },
  options: revokeOptions,
  examples: ['holdfast app-password revoke "Photo frame"'],
  async run({ name, pauseRules }, { output }) {
    const session = await openSession();
    const found = (await listOwn(session)).appPasswords.find((appPassword) => appPassword.name === name);
    if (found === undefined) throw new HoldfastError("notFound", `There is no app password named "${name}".`);
    await session.security.endAppPassword({ appPasswordId: found.appPasswordId, pausesRules: pauseRules });
    output.document({ name, ended: true, ...rulesDocument(found, pauseRules) });
    output.line(`The app password "${name}" was revoked.`);
    listRules(output, found, pauseRules);
  },
});

export const s3KeyCreate = defineCommand({
  name: "s3 key create",
  summary: "create a key for one S3 client, and print it once",
  details: `Your folders appear as buckets. The key is printed as the environment variables that most S3 clients read. ${pointInTimeHelp}`,
  arguments: { name: { value: anyText(), help: "a name that identifies the S3 client" } },
  options: {
    ...limitOptions,
    allowPermanentDelete: { help: "also allow permanently deleting files that were not uploaded through S3" },
    folder: { ...limitOptions.folder, help: "limit the buckets to this folder and its subfolders" },
    allowObjectLock: {
      help: "allow turning on Object Lock, setting a default retention, and locking objects for longer than the default",
    },
  },
  examples: [
    "holdfast s3 key create restic --folder /backups",
    "holdfast s3 key create Kopia --allow-object-lock",
    "holdfast s3 key create DuckDB --read-only --json",
    'holdfast s3 key create Yesterday --at "yesterday 18:00"',
  ],
  async run(given, { output }) {
    const { session, request } = await prepareCreation(given);
    const { name, accessKeyId, secretAccessKey, s3Endpoint, pinnedAtMs } = await session.devices.createS3Key({
      ...request,
      mayLockObjects: given.allowObjectLock,
    });
    output.document({
      name,
      accessKeyId,
      secretAccessKey,
      endpoint: s3Endpoint || undefined,
      region: s3Region,
      pinnedAtMs,
    });
    output.line(`AWS_ACCESS_KEY_ID=${accessKeyId}`);
    output.line(`AWS_SECRET_ACCESS_KEY=${secretAccessKey}`);
    output.line(`AWS_DEFAULT_REGION=${s3Region}`);
    if (s3Endpoint !== "") output.line(`AWS_ENDPOINT_URL=${s3Endpoint}`);
    if (output.isJson) return;
    output.note("The secret key will not be shown again.");
    notePinned(output, pinnedAtMs);
    if (s3Endpoint === "")
      output.note("S3 is turned off on this server. An administrator can turn it on with --s3-port.");
  },
});

export const s3KeyLs = defineCommand({
  name: "s3 key ls",
  summary: "list your S3 keys and when they were last used",
  examples: ["holdfast s3 key ls"],
  async run(_given, { output }) {
    const s3Keys = await listWithSuspension("s3Keys");
    output.document({
      s3Keys: s3Keys.map((key) => ({
        accessKeyId: key.accessKeyId,
        mayLockObjects: key.mayLockObjects,
        ...documentOf(key),
      })),
    });
    if (s3Keys.length === 0) return output.line("You have no S3 keys.");
    const rows = s3Keys.map((key) => rowOf(key).toSpliced(1, 0, key.accessKeyId));
    output.line(formatTable(["NAME", "ACCESS KEY ID", "ACCESS", "EXPIRES", "LAST USED"], rows));
  },
});

export const s3KeyRevoke = defineCommand({
  name: "s3 key revoke",
  summary: "revoke an S3 key",
  arguments: { name: { value: anyText("NAME", "s3Key"), help: "the key's name, or its access key id" } },
  options: revokeOptions,
  examples: ["holdfast s3 key revoke restic"],
  async run({ name, pauseRules }, { output }) {
    const session = await openSession();
    const { s3Keys } = await listOwn(session);
    const found = s3Keys.find((key) => key.accessKeyId === name) ?? s3Keys.find((key) => key.name === name);
    if (found === undefined) throw new HoldfastError("notFound", `There is no S3 key named "${name}".`);
    await session.security.endAppPassword({ appPasswordId: found.appPasswordId, pausesRules: pauseRules });
    output.document({
      name: found.name,
      accessKeyId: found.accessKeyId,
      ended: true,
      ...rulesDocument(found, pauseRules),
    });
    output.line(`The S3 key "${found.name}" was revoked.`);
    listRules(output, found, pauseRules);
  },
});

/**
 * Validates the restrictions and opens a session. Returns the session together with the request fields that are the
 * same for app passwords and S3 keys.
 */
async function prepareCreation(given: {
  readonly name: string;
  readonly readOnly: boolean;
  readonly allowPermanentDelete: boolean;
  readonly folder: string;
  readonly expires?: number | undefined;
  readonly at?: number | undefined;
}) {
  const { name, allowPermanentDelete: mayDeletePermanently, folder: path, expires = 0, at } = given;
  const isReadOnly = given.readOnly || at !== undefined;
  if (isReadOnly && mayDeletePermanently)
    throw new UsageError(
      `${given.readOnly ? "--read-only" : "--at"} cannot be combined with --allow-permanent-delete.`,
    );
  const session = await openSession();
  // In the request, the folder id 0 means all files and the lifetime 0 means no expiry.
  const folderId = path === "/" ? 0n : (await folderAt(session, path)).entryId;
  const times = { lifetimeMs: BigInt(expires), ...(at !== undefined && { pinnedAtMs: BigInt(at) }) };
  return { session, request: { name, isReadOnly, mayDeletePermanently, folderId, ...times } };
}

function rulesDocument({ ruleFolderCount, ruleFolderPaths }: AppPasswordInfo, isPaused: boolean): object {
  return ruleFolderCount === 0
    ? {}
    : { lifecycleRules: { folderCount: ruleFolderCount, folders: ruleFolderPaths, isPaused } };
}

/** Lists the folders whose lifecycle rules a revoked credential has set. */
function listRules(output: Output, { ruleFolderCount, ruleFolderPaths }: AppPasswordInfo, isPaused: boolean): void {
  if (ruleFolderCount === 0) return;
  output.line(`It has set the lifecycle rules of ${counted(ruleFolderCount, "folder")}:`);
  for (const path of ruleFolderPaths) output.line(`  ${printable(path)}`);
  output.line(
    isPaused
      ? "These rules are now paused."
      : "Revoking it does not stop these rules from deleting files. To remove them, open each folder's details in the web app.",
  );
}

function notePinned(output: Output, pinnedAtMs: bigint | undefined): void {
  if (pinnedAtMs !== undefined && !output.isJson)
    output.note(`It shows your files as they were at ${formatTime(pinnedAtMs)}, and cannot change them.`);
}

/** Lists the user's credentials by kind. An S3 key is an app password that has an access key id. */
async function listOwn(session: Session): Promise<Record<"appPasswords" | "s3Keys", readonly AppPasswordInfo[]>> {
  const { appPasswords: all } = await withRetries(() => session.security.listAppPasswords({}));
  return {
    appPasswords: all.filter(({ accessKeyId }) => accessKeyId === ""),
    s3Keys: all.filter(({ accessKeyId }) => accessKeyId !== ""),
  };
}

type OwnCredential = AppPasswordInfo & { readonly isSuspended: boolean };

/** Lists the user's app passwords or S3 keys. Each result says whether it was suspended after a restore. */
async function listWithSuspension(kind: "appPasswords" | "s3Keys"): Promise<readonly OwnCredential[]> {
  const session = await openSession();
  const own = await listOwn(session);
  const suspendedIds = await readSuspendedIds(session);
  return own[kind].map((one) => ({ ...one, isSuspended: suspendedIds.has(one.appPasswordId) }));
}

function documentOf(appPassword: OwnCredential): object {
  const { name, isReadOnly, folderId, folderPath, createdAtMs, expiresAtMs, lastUsedAtMs, lastAddress } = appPassword;
  return {
    name,
    isReadOnly,
    mayDeletePermanently: appPassword.mayDeletePermanently,
    bypassesTrash: appPassword.bypassesTrash,
    pinnedAtMs: appPassword.pinnedAtMs,
    ...(appPassword.isMomentExpired && { isMomentExpired: true }),
    ...(appPassword.isSuspended && { isSuspended: true }),
    folder: folderId === 0n ? "/" : folderPath,
    createdAtMs,
    expiresAtMs: expiresAtMs === 0n ? undefined : expiresAtMs,
    lastUsedAtMs: lastUsedAtMs === 0n ? undefined : lastUsedAtMs,
    lastAddress,
    sync: syncDocumentOf(appPassword),
  };
}

function syncDocumentOf({ device }: OwnCredential): object | undefined {
  if (device?.report === undefined) return undefined;
  const { state, seenAtMs, upToDateAtMs } = device;
  const { stuckCount, conflictCount, heldFileCount } = device.report;
  return { state, seenAtMs, upToDateAtMs: upToDateAtMs || undefined, stuckCount, conflictCount, heldFileCount };
}

function describeSync({ device }: OwnCredential): string {
  if (device?.report === undefined) return "";
  const { state, report, upToDateAtMs } = device;
  const counts = [
    report.stuckCount > 0 && `${report.stuckCount} not synced`,
    report.heldFileCount > 0 && `${report.heldFileCount} waiting for deletion`,
    report.conflictCount > 0 && `${report.conflictCount} in conflict`,
  ];
  return [
    state !== "upToDate" && state,
    ...(state === "unknown" ? [] : counts),
    upToDateAtMs > 0n && `last up to date ${formatTime(upToDateAtMs)}`,
  ]
    .filter(Boolean)
    .join(", ");
}

function rowOf(appPassword: OwnCredential): string[] {
  const { name, isReadOnly, folderId, folderPath, expiresAtMs, lastUsedAtMs, lastAddress } = appPassword;
  const where = folderId === 0n ? "all files" : folderPath === "" ? "a deleted folder" : folderPath;
  const used = lastUsedAtMs === 0n ? "never" : formatTime(lastUsedAtMs);
  return [
    name,
    [
      where,
      isReadOnly && "read only",
      appPassword.pinnedAtMs !== undefined && `files as of ${formatTime(appPassword.pinnedAtMs)}`,
      appPassword.isMomentExpired && "no longer in the history",
      appPassword.mayDeletePermanently && "may delete permanently",
      appPassword.bypassesTrash && "bypasses the trash",
      appPassword.mayLockObjects && "may use Object Lock",
      appPassword.isSuspended && suspendedLabel,
    ]
      .filter(Boolean)
      .join(", "),
    expiresAtMs === 0n ? "never" : formatTime(expiresAtMs),
    lastAddress === "" ? used : `${used} from ${lastAddress}`,
  ];
}
