import { listWords } from "./list-words.ts";

/** Something that both a start and the cluster's health tell an administrator. */
export interface Advice {
  /** Without a full stop. */
  readonly title: string;
  /** Sentences: what follows from it. */
  readonly cause: string;
  /** Sentences: what to do. */
  readonly action: string;
}

/** For a cluster whose masters and nodes all use one disk, and which keeps `replicaCount` replicas of each chunk. */
export function describeOneDisk(replicaCount: number): Advice {
  const protection =
    replicaCount === 1
      ? "With one replica, a damaged file is found but can't be repaired."
      : `Files take ${replicaCount} times their size there. That protects them from a damaged replica.`;
  return {
    title: "One disk holds every replica and every backup",
    cause: `${protection} If the disk is lost, everything is.`,
    action:
      "To keep files for real, add two machines (docs/operations/machines.md). Until then, copy them elsewhere: npx holdfast get -r / ./copy",
  };
}

const namedFilesMax = 5;

/** For key files, given by their paths, that other users of the machine can read. */
export function describeOpenKeyFiles(files: readonly string[]): Advice {
  const more = files.length > namedFilesMax ? [`${files.length - namedFilesMax} more`] : [];
  return {
    title: "Other users can read keys of the cluster",
    cause: `The modes of ${listWords([...files.slice(0, namedFilesMax), ...more])} allow it. SECURITY.md says what each key opens.`,
    action:
      "Run chmod 600 on each. If that changes nothing, as on exFAT and NTFS, mount the disk with umask=077 or use another file system.",
  };
}
