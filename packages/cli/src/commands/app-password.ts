import { HoldfastError } from "@holdfast/base";
import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatTable, formatTime } from "../output.ts";
import { folderAt, remoteFolderPath } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { anyText, duration } from "../values.ts";

export const appPasswordCreate = defineCommand({
  name: "app-password create",
  summary: "make a password for one program, and print it once",
  details:
    "It gives access to files only. The program takes it as its password, or this command line as HOLDFAST_TOKEN.",
  arguments: { name: { value: anyText(), help: "what it is for; the list shows this" } },
  options: {
    readOnly: { help: "the program can't change anything" },
    allowPermanentDelete: { help: "the program may delete permanently, and not only move to the trash" },
    folder: { value: remoteFolderPath, default: "/", help: "the program sees only this folder, as /" },
    expires: { value: duration, help: "it stops working after this time, such as 90d" },
  },
  examples: [
    "holdfast app-password create Backup",
    'holdfast app-password create "Photo frame" --read-only --folder /Trips',
  ],
  async run(
    { name, readOnly: isReadOnly, allowPermanentDelete: mayDeletePermanently, folder: path, expires },
    { output },
  ) {
    if (isReadOnly && mayDeletePermanently)
      throw new UsageError("A password that only reads can't delete: use --read-only or --allow-permanent-delete.");
    const lifetimeMs = BigInt(expires ?? 0);
    const session = await openSession();
    const folderId = path === "/" ? 0n : (await folderAt(session, path)).entryId;
    const request = { name, isReadOnly, mayDeletePermanently, folderId, lifetimeMs };
    const { password } = await session.security.createAppPassword(request);
    output.document({ name, password });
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
    const session = await openSession();
    const { appPasswords } = await withRetries(() => session.security.listAppPasswords({}));
    output.document({ appPasswords: appPasswords.map(documentOf) });
    if (appPasswords.length === 0) return output.line("There is no app password.");
    output.line(formatTable(["NAME", "ACCESS", "EXPIRES", "LAST USED"], appPasswords.map(rowOf)));
  },
});

export const appPasswordRevoke = defineCommand({
  name: "app-password revoke",
  aliases: ["app-password end"],
  summary: "take a program's access away",
  arguments: { name: { value: anyText("NAME", "appPassword"), help: "the name of its app password" } },
  examples: ['holdfast app-password revoke "Photo frame"'],
  async run({ name }, { output }) {
    const session = await openSession();
    const { appPasswords } = await withRetries(() => session.security.listAppPasswords({}));
    const found = appPasswords.find((appPassword) => appPassword.name === name);
    if (found === undefined) throw new HoldfastError("notFound", `There is no app password "${name}".`);
    await session.security.endAppPassword({ appPasswordId: found.appPasswordId });
    output.document({ name, ended: true });
    output.line(`"${name}" gives no access any more.`);
  },
});

function documentOf(appPassword: AppPasswordInfo): object {
  const { name, isReadOnly, folderId, folderPath, createdAtMs, expiresAtMs, lastUsedAtMs, lastAddress } = appPassword;
  return {
    name,
    isReadOnly,
    mayDeletePermanently: appPassword.mayDeletePermanently,
    folder: folderId === 0n ? "/" : folderPath,
    createdAtMs,
    expiresAtMs: expiresAtMs === 0n ? undefined : expiresAtMs,
    lastUsedAtMs: lastUsedAtMs === 0n ? undefined : lastUsedAtMs,
    lastAddress,
  };
}

function rowOf(appPassword: AppPasswordInfo): string[] {
  const { name, isReadOnly, folderId, folderPath, expiresAtMs, lastUsedAtMs, lastAddress } = appPassword;
  const where = folderId === 0n ? "all files" : folderPath === "" ? "a deleted folder" : folderPath;
  const used = lastUsedAtMs === 0n ? "never" : formatTime(Number(lastUsedAtMs));
  return [
    name,
    [where, isReadOnly && "read only", appPassword.mayDeletePermanently && "may delete permanently"]
      .filter(Boolean)
      .join(", "),
    expiresAtMs === 0n ? "never" : formatTime(Number(expiresAtMs)),
    lastAddress === "" ? used : `${used} from ${lastAddress}`,
  ];
}
