import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { HoldfastError } from "@holdfast/base";
import { parseDurationMs, parseWords } from "../arguments.ts";
import type { Command } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatTable, formatTime } from "../output.ts";
import { folderAt, remotePath } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";

export const appPasswordCreate: Command = {
  usage: "app-password create NAME [--read-only | --allow-permanent-delete] [--folder PATH] [--expires 90d]",
  summary: "a password for one program, printed once; it gives access to files only",
  async run(words, { output }) {
    const rules = {
      "read-only": { type: "boolean" },
      "allow-permanent-delete": { type: "boolean" },
      folder: { type: "string" },
      expires: { type: "string" },
    } as const;
    const parsed = parseWords(words, rules, { min: 1, max: 1, usage: appPasswordCreate.usage });
    const [name = ""] = parsed.positionals;
    const isReadOnly = parsed.flag("read-only");
    const mayDeletePermanently = parsed.flag("allow-permanent-delete");
    if (isReadOnly && mayDeletePermanently)
      throw new UsageError("A password that only reads can't delete: use --read-only or --allow-permanent-delete.");
    const expires = parsed.text("expires");
    const lifetimeMs = expires === undefined ? 0n : BigInt(Math.round(parseDurationMs(expires)));
    const path = remotePath(parsed.text("folder") ?? "/");
    const session = await openSession();
    const folderId = path === "/" ? 0n : (await folderAt(session, path)).entryId;
    const request = { name, isReadOnly, mayDeletePermanently, folderId, lifetimeMs };
    const { password } = await session.security.createAppPassword(request);
    output.document({ name, password });
    output.line(password);
    if (!output.isJson) output.note("It is not shown again. Programs take it as the password, with any user name.");
  },
};

export const appPasswordLs: Command = {
  usage: "app-password ls",
  summary: "the passwords of programs, and when each was used last",
  async run(words, { output }) {
    parseWords(words, {}, { min: 0, max: 0, usage: appPasswordLs.usage });
    const session = await openSession();
    const { appPasswords } = await withRetries(() => session.security.listAppPasswords({}));
    output.document({ appPasswords: appPasswords.map(documentOf) });
    if (appPasswords.length === 0) return output.line("There is no app password.");
    output.line(formatTable(["NAME", "ACCESS", "EXPIRES", "LAST USED"], appPasswords.map(rowOf)));
  },
};

export const appPasswordEnd: Command = {
  usage: "app-password end NAME",
  summary: "the program with this password gets no access any more",
  async run(words, { output }) {
    const parsed = parseWords(words, {}, { min: 1, max: 1, usage: appPasswordEnd.usage });
    const [name = ""] = parsed.positionals;
    const session = await openSession();
    const { appPasswords } = await withRetries(() => session.security.listAppPasswords({}));
    const found = appPasswords.find((appPassword) => appPassword.name === name);
    if (found === undefined) throw new HoldfastError("notFound", `There is no app password "${name}".`);
    await session.security.endAppPassword({ appPasswordId: found.appPasswordId });
    output.document({ name, ended: true });
    output.line(`"${name}" gives no access any more.`);
  },
};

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
