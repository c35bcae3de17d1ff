import { listWords } from "./list-words.ts";

/** A warning for administrators that is shown both at startup and in the cluster's health report. */
export interface Advice {
  /** A headline without a full stop. */
  readonly title: string;
  /** The consequences of the problem, in complete sentences. */
  readonly cause: string;
  /** The remedy, in complete sentences. */
  readonly action: string;
}

/** Warns that all masters and nodes use one disk. `replicaCount` is the number of replicas of each chunk. */
export function describeOneDisk(replicaCount: number): Advice {
  const protection =
    replicaCount === 1
      ? "With one replica, a damaged file is found but can't be repaired."
      : `Files take ${replicaCount} times their size there. That protects them from a damaged replica.`;
  return {
    title: "One disk holds every replica and every backup",
    cause: `${protection} If the disk is lost, everything is.`,
    action:
      'To keep files for real, add two machines (docs/administration/add-machines.md). Until then, each user should copy their files elsewhere. `npx holdfast get -r / ./copy` copies only your own files; to copy team folders and other shares too, run `npx holdfast get -r "/Shared with me" ./shared`.',
  };
}

const namedFilesMax = 5;

/** Warns that other users of the machine can read the key files at these paths. */
export function describeOpenKeyFiles(files: readonly string[]): Advice {
  const more = files.length > namedFilesMax ? [`${files.length - namedFilesMax} more`] : [];
  return {
    title: "Other users can read keys of the cluster",
    cause: `The modes of ${listWords([...files.slice(0, namedFilesMax), ...more])} allow it. SECURITY.md says what each key opens.`,
    action:
      "Run chmod 600 on each. If that changes nothing, as on exFAT and NTFS, mount the disk with umask=077 or use another file system.",
  };
}

const suspensionCauses = {
  recordsMissing: "The restore had no recovery records of access changes that are as new as the backup",
  recordsDamaged: "Some of the recovery records that the restore used are damaged",
  recordsNewer: "A machine's recovery records contain changes that the recovered cluster lacks",
  unverified: "Other machines may know of changes that the recovered cluster lacks",
  rolledBack: "The data directory was rolled back to an earlier state",
} as const;

/** Why revocations may have been lost. With "unverified", other machines can still show that none were. */
export type SuspensionReason = keyof typeof suspensionCauses;

/** Warns that credentials were suspended after a restore, a recovery or a rollback. */
export function describeSuspension(reason: SuspensionReason): Advice {
  const automatic =
    reason === "unverified"
      ? "Start the other machines. The suspension ends automatically when most machines that had a master have shown that nothing is missing. Otherwise: "
      : "";
  return {
    title: "Accounts, shares, links, app passwords and S3 keys were suspended, and everyone was signed out",
    cause: `${suspensionCauses[reason]}, so revoked access could have returned. Only administrators can sign in. Recent changes to administrators, groups and passwords may be undone.`,
    action: `${automatic}Check on the People page who is an administrator, then confirm the other accounts on your Security page or with \`holdfast suspended confirm\`. Each user then confirms their own shares, links and keys in the same way (docs/administration/recover-from-a-failure.md).`,
  };
}
