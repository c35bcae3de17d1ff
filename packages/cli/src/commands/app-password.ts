import { HoldfastError, isHoldfastError } from "@holdfast/base";
import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { defineCommand } from "../command.ts";
import { isUnknownRequest, UsageError } from "../exit-code.ts";
import { formatTable, formatTime } from "../output.ts";
import { folderAt, remoteFolderPath } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { anyText, duration } from "../values.ts";

/** S3 clients require a region, and Holdfast accepts any. */
const s3Region = "us-east-1";

/** The options that restrict an app password or an S3 key. */
const limitOptions = {
  readOnly: { help: "the program can't change anything" },
  allowPermanentDelete: { help: "the program may delete permanently, and not only move to the trash" },
  folder: { value: remoteFolderPath, default: "/", help: "the program sees only this folder, as /" },
  expires: { value: duration, help: "it stops working after this time, such as 90d" },
} as const;

export const appPasswordCreate = defineCommand({
  name: "app-password create",
  summary: "make a password for one program, and print it once",
  details:
    "It gives access to files only. The program takes it as its password, or this command line as HOLDFAST_TOKEN.",
  arguments: { name: { value: anyText(), help: "what it is for; the list shows this" } },
  options: {
    ...limitOptions,
    bypassTrash: { help: "its deletions are permanent and free space immediately; needs --allow-permanent-delete" },
  },
  examples: [
    "holdfast app-password create Backup",
    'holdfast app-password create "Photo frame" --read-only --folder /Trips',
  ],
  async run(given, { output }) {
    if (given.bypassTrash && !given.allowPermanentDelete)
      throw new UsageError("--bypass-trash deletes files permanently, so it also needs --allow-permanent-delete.");
    const { session, request } = await prepare(given);
    const { password } = await session.security.createAppPassword({ ...request, bypassesTrash: given.bypassTrash });
    output.document({ name: given.name, password });
    output.line(password);
    if (!output.isJson)
      output.note(
        `It is not shown again. Programs take it as the password for ${session.profile.server}, with your e-mail address.`,
      );
  },
});

export const appPasswordLs = defineCommand({
  name: "app-password ls",
  summary: "list app passwords, and when each was used last",
  examples: ["holdfast app-password ls"],
  async run(_given, { output }) {
    const appPasswords = await listWithSuspension("appPasswords");
    output.document({ appPasswords: appPasswords.map(documentOf) });
    if (appPasswords.length === 0) return output.line("There is no app password.");
    output.line(formatTable(["NAME", "ACCESS", "EXPIRES", "LAST USED"], appPasswords.map(rowOf)));
  },
});

export const appPasswordRevoke = defineCommand({
  name: "app-password revoke",
  aliases: ["app-password end"],
  summary: "take a program's access away",
  details: "Public links that the program created stop working until you take them over.",
  arguments: { name: { value: anyText("NAME", "appPassword"), help: "the name of its app password" } },
  examples: ['holdfast app-password revoke "Photo frame"'],
  async run({ name }, { output }) {
    const session = await openSession();
    const found = (await listOwn(session)).appPasswords.find((appPassword) => appPassword.name === name);
    if (found === undefined) throw new HoldfastError("notFound", `There is no app password "${name}".`);
    await session.security.endAppPassword({ appPasswordId: found.appPasswordId });
    output.document({ name, ended: true });
    output.line(`"${name}" gives no access any more.`);
  },
});

export const s3KeyCreate = defineCommand({
  name: "s3-key create",
  summary: "make a key for one S3 program, and print it once",
  details: "Your folders are its buckets. It prints the variables that most S3 programs read.",
  arguments: { name: { value: anyText(), help: "what it is for; the list shows this" } },
  options: {
    ...limitOptions,
    allowPermanentDelete: { help: "it may also delete permanently what was not stored through S3" },
    folder: { ...limitOptions.folder, help: "its buckets are only this folder and the folders in it" },
    allowObjectLock: {
      help: "it may turn on Object Lock, set a default retention, and lock objects beyond that default",
    },
  },
  examples: [
    "holdfast s3-key create restic --folder /backups",
    "holdfast s3-key create Kopia --allow-object-lock",
    "holdfast s3-key create DuckDB --read-only --json",
  ],
  async run(given, { output }) {
    const { session, request } = await prepare(given);
    const { name, accessKeyId, secretAccessKey, s3Endpoint } = await session.devices.createS3Key({
      ...request,
      mayLockObjects: given.allowObjectLock,
    });
    output.document({ name, accessKeyId, secretAccessKey, endpoint: s3Endpoint || undefined, region: s3Region });
    output.line(`AWS_ACCESS_KEY_ID=${accessKeyId}`);
    output.line(`AWS_SECRET_ACCESS_KEY=${secretAccessKey}`);
    output.line(`AWS_DEFAULT_REGION=${s3Region}`);
    if (s3Endpoint !== "") output.line(`AWS_ENDPOINT_URL=${s3Endpoint}`);
    if (output.isJson) return;
    output.note("The secret is not shown again.");
    if (s3Endpoint === "") output.note("S3 is off at this address. An administrator turns it on with --s3-port.");
  },
});

export const s3KeyLs = defineCommand({
  name: "s3-key ls",
  summary: "list S3 keys, and when each was used last",
  examples: ["holdfast s3-key ls"],
  async run(_given, { output }) {
    const s3Keys = await listWithSuspension("s3Keys");
    output.document({
      s3Keys: s3Keys.map((key) => ({
        accessKeyId: key.accessKeyId,
        mayLockObjects: key.mayLockObjects,
        ...documentOf(key),
      })),
    });
    if (s3Keys.length === 0) return output.line("There is no S3 key.");
    const rows = s3Keys.map((key) => rowOf(key).toSpliced(1, 0, key.accessKeyId));
    output.line(formatTable(["NAME", "ACCESS KEY ID", "ACCESS", "EXPIRES", "LAST USED"], rows));
  },
});

export const s3KeyRm = defineCommand({
  name: "s3-key rm",
  aliases: ["s3-key revoke"],
  summary: "take an S3 program's access away",
  arguments: { name: { value: anyText("NAME", "s3Key"), help: "the key's name, or its access key id" } },
  examples: ["holdfast s3-key rm restic"],
  async run({ name }, { output }) {
    const session = await openSession();
    const { s3Keys } = await listOwn(session);
    const found = s3Keys.find((key) => key.accessKeyId === name) ?? s3Keys.find((key) => key.name === name);
    if (found === undefined) throw new HoldfastError("notFound", `There is no S3 key "${name}".`);
    await session.security.endAppPassword({ appPasswordId: found.appPasswordId });
    output.document({ name: found.name, accessKeyId: found.accessKeyId, ended: true });
    output.line(`"${found.name}" gives no access any more.`);
  },
});

/** Validates the restrictions, opens a session and returns it with the fields that both kinds of request share. */
async function prepare(given: {
  readonly name: string;
  readonly readOnly: boolean;
  readonly allowPermanentDelete: boolean;
  readonly folder: string;
  readonly expires?: number | undefined;
}) {
  const { name, readOnly: isReadOnly, allowPermanentDelete: mayDeletePermanently, folder: path, expires = 0 } = given;
  if (isReadOnly && mayDeletePermanently)
    throw new UsageError("A program that only reads can't delete: use --read-only or --allow-permanent-delete.");
  const session = await openSession();
  // In the request, the folder id 0 means all files and the lifetime 0 means no expiry.
  const folderId = path === "/" ? 0n : (await folderAt(session, path)).entryId;
  return { session, request: { name, isReadOnly, mayDeletePermanently, folderId, lifetimeMs: BigInt(expires) } };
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

/** Lists the app passwords or the S3 keys, and marks those that a restore has suspended. */
async function listWithSuspension(kind: "appPasswords" | "s3Keys"): Promise<readonly OwnCredential[]> {
  const session = await openSession();
  const own = await listOwn(session);
  const { credentials } = await withRetries(() => session.security.listSuspended({})).catch((error: unknown) => {
    // An older master or gateway does not know this request, and never suspends anything.
    if (isHoldfastError(error, "precondition") || isUnknownRequest(error)) return { credentials: [] };
    throw error;
  });
  const suspendedIds = new Set(credentials.map(({ credentialId }) => credentialId));
  return own[kind].map((one) => ({ ...one, isSuspended: suspendedIds.has(one.appPasswordId) }));
}

function documentOf(appPassword: OwnCredential): object {
  const { name, isReadOnly, folderId, folderPath, createdAtMs, expiresAtMs, lastUsedAtMs, lastAddress } = appPassword;
  return {
    name,
    isReadOnly,
    mayDeletePermanently: appPassword.mayDeletePermanently,
    bypassesTrash: appPassword.bypassesTrash,
    ...(appPassword.isSuspended && { isSuspended: true }),
    folder: folderId === 0n ? "/" : folderPath,
    createdAtMs,
    expiresAtMs: expiresAtMs === 0n ? undefined : expiresAtMs,
    lastUsedAtMs: lastUsedAtMs === 0n ? undefined : lastUsedAtMs,
    lastAddress,
  };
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
      appPassword.mayDeletePermanently && "may delete permanently",
      appPassword.bypassesTrash && "bypasses the trash",
      appPassword.mayLockObjects && "may use Object Lock",
      appPassword.isSuspended && "suspended (see holdfast suspended ls)",
    ]
      .filter(Boolean)
      .join(", "),
    expiresAtMs === 0n ? "never" : formatTime(expiresAtMs),
    lastAddress === "" ? used : `${used} from ${lastAddress}`,
  ];
}
