/** The SHA-1 hash of a file's content, which is how the sync clients identify it. */
export type Sha1 = string;

/** Contents by path. The path of a folder ends with a slash, and its content is empty. */
export type Tree = ReadonlyMap<string, Sha1>;

/** The facts that are known at the end of a run. */
export interface SyncOutcome {
  /** Every file version that a person saved, with a description of where it was saved. */
  readonly saved: ReadonlyMap<Sha1, string>;
  /** The contents that a person later overwrote or deleted in their own folder. */
  readonly discarded: ReadonlySet<Sha1>;
  /** The contents that Holdfast has acknowledged as uploaded. */
  readonly acknowledged: ReadonlySet<Sha1>;
  readonly server: Tree;
  /** Each person's local folder. Conflict copies have been renamed, so they are ordinary files. */
  readonly folders: ReadonlyMap<string, Tree>;
  /** The contents that are stored in older versions or in the trash. */
  readonly recoverable: ReadonlySet<Sha1>;
}

/** The paths at which two trees differ. */
export function differences(one: Tree, other: Tree): readonly string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter((path) => one.get(path) !== other.get(path));
}

/**
 * Returns the violations. A file version may be missing only if a person discarded it before Holdfast acknowledged it.
 */
export function judge({
  saved,
  discarded,
  acknowledged,
  server,
  folders,
  recoverable,
}: SyncOutcome): readonly string[] {
  const current = new Set(server.values());
  const unequal = [...folders].flatMap(([person, tree]) =>
    differences(tree, server).map((path) => `${person} and the server differ at ${path}`),
  );
  const lost = [...saved]
    .filter(([content]) => !current.has(content) && !recoverable.has(content))
    .filter(([content]) => acknowledged.has(content) || !discarded.has(content))
    .map(([, where]) => `lost: ${where}`);
  const strange = [...current, ...recoverable].filter((content) => content !== "" && !saved.has(content));
  return [...lost, ...strange.map((content) => `nobody saved the content ${content}`), ...unequal];
}
