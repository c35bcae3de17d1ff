/** A content by its SHA-1, which is how the sync programs name it. */
export type Sha1 = string;

/** Contents by path. The path of a folder ends with a slash, and its content is empty. */
export type Tree = ReadonlyMap<string, Sha1>;

/** What is known at the end of a run. */
export interface SyncOutcome {
  /** Every content that a person saved, with words that tell where. */
  readonly saved: ReadonlyMap<Sha1, string>;
  /** Those that a person then overwrote or deleted in their own folder. */
  readonly discarded: ReadonlySet<Sha1>;
  /** Those whose upload Holdfast has acknowledged. */
  readonly acknowledged: ReadonlySet<Sha1>;
  readonly server: Tree;
  /** By person. They have renamed their conflict copies, so these are files like others. */
  readonly folders: ReadonlyMap<string, Tree>;
  /** In older versions and in the trash. */
  readonly recoverable: ReadonlySet<Sha1>;
}

/** The paths at which two trees differ. */
export function differences(one: Tree, other: Tree): readonly string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter((path) => one.get(path) !== other.get(path));
}

/** The broken guarantees. A content may be gone only if a person discarded it before Holdfast had acknowledged it. */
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
