import type { SuspendedCredential } from "@holdfast/proto/master/v1/app_passwords";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatTable, formatTime } from "../output.ts";
import { openSession } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { anyText } from "../values.ts";

const kindNames: Readonly<Record<string, string>> = {
  appPassword: "app password",
  s3Key: "S3 key",
  link: "link",
  share: "share",
  otherShare: "someone else's share",
  account: "account",
};

/** A client that has never finished a run without errors has stored no data fingerprint, so it cannot notice a restore. */
const syncWarning =
  "If a desktop sync client then reports that it is paused, or keeps reporting errors, remove its account and add it again. " +
  "For a command-line client, delete .sync_*.db in the synced folder, and use a new app password.";

export const suspendedLs = defineCommand({
  name: "suspended ls",
  summary: "list your shares, links and keys that a restore has suspended",
  details:
    "A restore suspends them when it can't tell whether they were revoked. Administrators also see suspended accounts and other people's shares. See docs/administration/recover-from-a-failure.md.",
  examples: ["holdfast suspended ls"],
  async run(_given, { output }) {
    const session = await openSession();
    const { credentials } = await withRetries(() => session.security.listSuspended({}));
    output.document({
      suspended: credentials.map(({ credentialId: id, kind, name, createdAtMs, detail }) => ({
        id,
        kind,
        name,
        createdAtMs,
        detail,
      })),
    });
    if (credentials.length === 0) return output.line("Nothing is suspended.");
    output.line(formatTable(["ID", "KIND", "NAME", "CREATED", "ACCESS"], credentials.map(rowOf)));
    if (credentials.some(({ kind }) => kind === "appPassword")) output.line(syncWarning);
  },
});

export const suspendedConfirm = defineCommand({
  name: "suspended confirm",
  summary: "let suspended accounts, shares, links and keys work again",
  details: `Do not confirm one that you had revoked before the restore. Revoke it again instead. ${syncWarning}`,
  arguments: { id: { value: anyText("ID"), isRepeated: true, isOptional: true, help: "ids from suspended ls" } },
  options: { all: { help: "confirm everything that suspended ls lists, except other people's shares" } },
  examples: ["holdfast suspended confirm link-12 3f9a1c0b7d2e4a56", "holdfast suspended confirm --all"],
  async run({ id: credentialIds, all }, { output }) {
    const hasIds = credentialIds.length > 0;
    if (all === hasIds) throw new UsageError("Give either ids from `holdfast suspended ls`, or --all.");
    const session = await openSession();
    const { count } = await session.security.confirmSuspended({ credentialIds: [...credentialIds], all });
    output.document({ confirmedCount: count });
    output.line(`Suspended items that work again: ${count}.`);
  },
});

function rowOf({ credentialId, kind, name, createdAtMs, detail }: SuspendedCredential): string[] {
  return [credentialId, kindNames[kind] ?? kind, name, formatTime(createdAtMs), detail];
}
