import { damages, fileKinds, type Damage, type FileKind, type RestoreSource } from "./file-kinds.ts";

/** Describes the data folder that a case starts with. It has as many nodes as masters. */
export interface Shape {
  readonly masterCount: 1 | 3;
  /**
   * Whether the masters have been restored from a backup once, so that they have a snapshot file and a log that begins
   * after that snapshot.
   */
  readonly isAfterSnapshot: boolean;
}

/** A test case, which damages one file in one way. */
export interface SweepCase {
  /** Such as "leveldb-journal/flip/3", "raft-log/cut/1/snapshot" or "backup/flip/1/restore". */
  readonly name: string;
  readonly kind: FileKind;
  readonly damage: Damage;
  readonly shape: Shape;
  /** If set, the case also deletes all masters and restores the cluster from this source. */
  readonly restoreSource?: RestoreSource;
}

/** Returns the cases with a name that matches `filter`. */
export function listCases(filter: RegExp): readonly SweepCase[] {
  const cases: SweepCase[] = [];
  for (const kind of fileKinds) {
    for (const damage of kind.damages ?? damages) {
      for (const masterCount of [1, 3] as const) {
        const name = `${kind.name}/${damage}/${masterCount}`;
        const plain = { name, kind, damage, shape: { masterCount, isAfterSnapshot: false } };
        if (kind.afterSnapshot !== "only") cases.push(plain);
        if (kind.afterSnapshot !== undefined)
          cases.push({ ...plain, name: `${name}/snapshot`, shape: { masterCount, isAfterSnapshot: true } });
        if (kind.restoreSource !== undefined)
          cases.push({ ...plain, name: `${name}/restore`, restoreSource: kind.restoreSource });
      }
    }
  }
  return cases.filter(({ name }) => filter.test(name));
}
