import { quoteForShell } from "./command-names.ts";
import { listWords } from "./list-words.ts";

/** A warning for administrators. The same warning can appear in a terminal and on the Admin pages. */
export interface Advice {
  /** A headline without a full stop. */
  readonly title: string;
  /** The cause or the consequences of the problem, in complete sentences. */
  readonly cause: string;
  /** The remedy, in complete sentences. If there is a command, the last sentence introduces it. */
  readonly action: string;
  /** A shell command that the reader can copy. */
  readonly command?: string;
  /** The documentation page about the problem, such as "administration/upgrade". */
  readonly helpPage?: string;
}

/** Formats advice for a terminal. The remedy, the command and the help page each get an indented line. */
export function adviceText({ title, cause, action, command, helpPage }: Advice): string {
  const lines = [`${title}. ${cause}`, action];
  if (command) lines.push(`  ${command}`);
  if (helpPage) lines.push(`See /help/${helpPage} in the web app.`);
  return lines.join("\n  ");
}

/** Warns that all masters and nodes use one disk. `replicaCount` is the number of replicas of each chunk. */
export function describeOneDisk(replicaCount: number): Advice {
  const protection =
    replicaCount === 1
      ? "With only one replica, Holdfast can detect a damaged file but cannot repair it."
      : `Files use ${replicaCount} times their size so that a damaged replica can be repaired.`;
  return {
    title: "All replicas and backups are on one disk",
    cause: `If this disk fails, you will lose all files. ${protection}`,
    action:
      "Add two machines to protect your files, and back up all accounts and team folders to another disk or an S3 bucket:",
    command: "holdfast backup add NAME LOCATION",
    helpPage: "administration/back-up-and-restore",
  };
}

const namedFilesMax = 5;

/** Warns that other users of the machine can read the key files at these paths. */
export function describeOpenKeyFiles(files: readonly string[]): Advice {
  const more = files.length > namedFilesMax ? [`${files.length - namedFilesMax} more`] : [];
  return {
    title: "Other local users can read the cluster's keys",
    cause: `The permissions of ${listWords([...files.slice(0, namedFilesMax), ...more])} are too open.`,
    action:
      "On a file system without permissions, such as exFAT or NTFS, mount the disk with `umask=077`. Otherwise, restrict the permissions:",
    command: `chmod 600 ${files.map(quoteForShell).join(" ")}`,
  };
}

const suspensionCauses = {
  recordsMissing: "The restore found no record of the access changes that were made after the backup",
  recordsDamaged: "The log archive that the restore used is damaged or incomplete",
  restoredEarlier: "The cluster was restored to an earlier time",
  restrictionsKept: "The cluster was restored to an earlier time",
  recordsNewer: "A machine has recorded changes that are missing from the recovered cluster",
  unverified: "Other machines may have recorded changes that are missing from the recovered cluster",
  rolledBack: "The data directory was rolled back to an earlier state",
} as const;

/**
 * The reason why revocations of credentials may have been lost. If the reason is "unverified", other machines can still
 * prove that no revocation was lost. "restrictionsKept" replaces "restoredEarlier" if the restore could read the skipped
 * history, and has kept all its restrictions.
 */
export type SuspensionReason = keyof typeof suspensionCauses;

/** Warns that credentials were suspended after a restore, a recovery or a rollback. */
export function describeSuspension(reason: SuspensionReason): Advice {
  const automatic =
    reason === "unverified"
      ? "Start the other machines. The suspension ends automatically once a majority of the machines that ran a master confirm that nothing is missing. You can also end it manually. "
      : "";
  const loss =
    reason === "restrictionsKept"
      ? "The later restrictions and passwords in the log archive were kept."
      : "Recent changes to administrators, groups and passwords may have been lost.";
  return {
    title: "Accounts, shares, links, app passwords and S3 keys were suspended, and everyone was signed out",
    cause: `${suspensionCauses[reason]}, so access that was revoked could have been restored. Only one administrator can sign in: the one with the oldest account, or the one whom --recover-account has named. If that person is unavailable or must not have access, restart with --recover-account and the e-mail address of another administrator. ${loss}`,
    action: `${automatic}Confirm the accounts that should still have access, and check on the People page that the right people are administrators. Afterwards, each user must confirm their own shares, links and keys. You can confirm on the Security page. To list what is suspended, run:`,
    command: "holdfast suspended ls",
    helpPage: "administration/recover-from-a-failure",
  };
}

/** The sentence that a restored or copied cluster prints when it starts. */
export const copyAdvice =
  "Off-site backups, webhooks and messages are suspended until you run `holdfast admin confirm-original`.";
