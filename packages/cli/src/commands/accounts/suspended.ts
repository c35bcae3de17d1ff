import { counted, isConfirmedWithAll, opensFolders, suspendedKindOf, type SuspendedKind } from "@holdfast/base";
import type { SuspendedCredential } from "@holdfast/proto/master/v1/app_passwords";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { formatTable, formatTime, withOwnCommands } from "../../output.ts";
import type { Session } from "../../session.ts";
import { openSession } from "../../session.ts";
import { confirm } from "../../terminal.ts";
import { withRetries } from "../../transfer/retry.ts";
import { anyText, yesOption } from "../../values.ts";

const kindNames: Readonly<Record<SuspendedKind, string>> = {
  appPassword: "app password",
  s3Key: "S3 key",
  link: "public link",
  otherLink: "someone else's link",
  share: "share",
  otherShare: "someone else's share",
  lifecycle: "lifecycle rules",
  account: "account",
};

/** Tells users how to reconnect a sync client, which stays paused after its app password has been confirmed. */
const syncWarning =
  "If a desktop sync client then reports that it is paused, or keeps reporting errors, remove its account and add it again. " +
  "For a command-line client, delete .sync_*.db in the synced folder, and use a new app password.";

/** A restore can lose a restriction, and a confirmed share of the parent would then open the folder. */
const restrictionWarning =
  "Folders that were restricted recently may no longer be restricted, and items that were moved out of shared folders may be back in them. Restrict or move them again before you confirm shares and links.";

/** The label for a suspended item in a listing. */
export const suspendedLabel = withOwnCommands("suspended (see holdfast suspended ls)");

/** Returns the ids of the items that were suspended after a restore and that this user can confirm. Errors: `denied`. */
export async function readSuspendedIds(session: Session): Promise<ReadonlySet<string>> {
  const { credentials } = await withRetries(() => session.security.listSuspended({}));
  return new Set(credentials.map(({ credentialId }) => credentialId));
}
export const suspendedLs = defineCommand({
  name: "suspended ls",
  summary: "list your shares, links and keys that are suspended",
  details:
    "A restore suspends these items if it cannot tell whether they had been revoked. A password reset suspends your app passwords and S3 keys. Administrators also see suspended accounts and other users' shares. See /help/administration/recover-from-a-failure in the web app.",
  examples: ["holdfast suspended ls"],
  async run(_given, { output }) {
    const session = await openSession();
    const { credentials, areRestrictionsKept } = await withRetries(() => session.security.listSuspended({}));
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
    if (areRestrictionsKept !== true && credentials.some(opensFolders)) output.line(restrictionWarning);
    if (credentials.some((one) => suspendedKindOf(one) === "appPassword" && one.isAfterReset !== true))
      output.line(syncWarning);
  },
});

export const suspendedConfirm = defineCommand({
  name: "suspended confirm",
  summary: "reactivate suspended accounts, shares, links and keys",
  details: `Do not confirm an item that you do not recognise, or that you had revoked before a restore. Revoke it instead. ${syncWarning}`,
  arguments: { id: { value: anyText("ID"), isRepeated: true, isOptional: true, help: "ids from suspended ls" } },
  options: {
    all: { help: "confirm everything that suspended ls lists, except other people's shares and links" },
    yes: yesOption,
  },
  examples: ["holdfast suspended confirm link-12 3f9a1c0b7d2e4a56", "holdfast suspended confirm --all"],
  async run({ id: credentialIds, all, yes }, { output, terminal }) {
    const hasIds = credentialIds.length > 0;
    if (all === hasIds) throw new UsageError("Specify either ids from `holdfast suspended ls` or --all.");
    const session = await openSession();
    const { credentials, areRestrictionsKept } = await withRetries(() => session.security.listSuspended({}));
    const chosen = credentials.filter((one) =>
      all ? isConfirmedWithAll(one) : credentialIds.includes(one.credentialId),
    );
    if (areRestrictionsKept !== true && chosen.some(opensFolders)) {
      output.note(restrictionWarning);
      // Scripts keep working without --yes.
      if (!yes && terminal.isInteractive) await confirm(terminal, "Confirm the shares and links now?");
    }
    const { count } = await session.security.confirmSuspended({ credentialIds: [...credentialIds], all });
    output.document({ confirmedCount: count });
    output.line(`Reactivated ${counted(count, "item")}.`);
  },
});

function rowOf(credential: SuspendedCredential): string[] {
  const { credentialId, name, createdAtMs, detail } = credential;
  const kind = suspendedKindOf(credential);
  return [credentialId, kind === undefined ? credential.kind : kindNames[kind], name, formatTime(createdAtMs), detail];
}
