import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { SeededRandom } from "@holdfast/runtime/sim";
import { once } from "../../../../packages/gateway/src/fs/limits/incoming-bytes.ts";
import type { Person } from "./person.ts";
import { readSnapshot, type Snapshot } from "./snapshot.ts";

/** The edits that lose nothing, so every earlier state can still be read. Frequent edits are listed twice. */
export const ordinaryEdits = [
  "create",
  "mkdir",
  "overwrite",
  "overwrite",
  "move",
  "move",
  "swap",
  "trash",
  "restore",
  "copy",
] as const;

/** The edits with which an attacker tries to destroy files. They may be refused. */
export const destructiveEdits = [
  "moveOnto",
  "saveOften",
  "saveInSteps",
  "purge",
  "purgeVersions",
  "emptyTrash",
] as const;

export type EditKind = (typeof ordinaryEdits | typeof destructiveEdits)[number];

export interface EditorOptions {
  readonly person: Person;
  readonly topId: bigint;
  readonly random: SeededRandom;
  /** By default, a few names are used again and again, so that entries take each other's places. */
  readonly hasUniqueNames?: boolean;
}

/** The random arguments of one edit. */
interface Draw {
  readonly tree: Snapshot;
  readonly entryId: bigint | undefined;
  readonly fileIds: readonly bigint[];
  readonly folderId: bigint;
}

const commonNames = ["a", "b", "c", "d"];

/** Makes random changes below a folder. It reads the tree first, so that its ordinary edits are never refused. */
export class RandomEditor {
  readonly #options: EditorOptions;
  #nameCount = 0;

  constructor(options: EditorOptions) {
    this.#options = options;
  }

  /** Creates two nested folders, and some files. */
  async fill(fileCount: number): Promise<void> {
    const { person, topId } = this.#options;
    const outerId = await person.createFolder(this.#newName(), topId);
    const folderIds = [topId, outerId, await person.createFolder(this.#newName(), outerId)];
    for (let number = 0; number < fileCount; number++)
      await this.write(folderIds[number % 3] ?? topId, this.#newName());
  }

  /** Stores random content, which is small enough for the log in about half of the cases. */
  write(parentId: bigint, name: string, isSaving = false): Promise<{ readonly entryId: bigint }> {
    const { person, random } = this.#options;
    const bytes = random.bytes(8 + random.integer(2000));
    const rules = { onConflict: ConflictPolicy.REPLACE, isSaving };
    return person.call((_, files) => files.write({ parent: { id: parentId }, name }, { source: once(bytes) }, rules));
  }

  /** Makes one edit, and leaves the `spared` entries alone. If the edit is not possible, it creates a file instead. */
  async edit(kinds: readonly EditKind[] = ordinaryEdits, spared: ReadonlySet<bigint> = new Set()): Promise<void> {
    const { person, topId, random } = this.#options;
    const tree = await readSnapshot(person, topId);
    const entryIds = [...tree.keys()]
      .filter((id) => !spared.has(id))
      .map((id) => ({ id, rank: random.fraction() }))
      .toSorted((left, right) => left.rank - right.rank)
      .map(({ id }) => id);
    const isFile = (id: bigint): boolean => tree.get(id)?.content !== undefined;
    const folderId = random.pick([topId, ...[...tree.keys()].filter((id) => !isFile(id))]);
    const draw = { tree, entryId: entryIds[0], fileIds: entryIds.filter(isFile), folderId };
    const kind = random.pick(kinds);
    const work = this.#ordinary(kind, draw) ?? this.#destructive(kind, draw);
    await (work ?? this.write(folderId, this.#freeName(tree, folderId)));
  }

  #ordinary(kind: EditKind, { tree, entryId, fileIds, folderId }: Draw): Promise<unknown> | undefined {
    const { person } = this.#options;
    const [fileId = 0n, otherId = 0n] = fileIds;
    const [file, other] = [tree.get(fileId), tree.get(otherId)];
    const name = this.#freeName(tree, folderId);
    const move = (id: bigint, to: { readonly parentId: bigint; readonly name: string }) =>
      person.call((_, files) => files.move({ id }, { parent: { id: to.parentId }, name: to.name }));
    if (kind === "mkdir") return person.createFolder(name, folderId);
    if (kind === "restore") return this.#restore(tree);
    if (kind === "overwrite" && file) return this.write(file.parentId, file.name);
    if (kind === "copy" && file)
      return person.call((_, files) => files.copy({ id: fileId }, { parent: { id: folderId }, name }));
    if (kind === "swap" && file && other)
      return move(fileId, { parentId: folderId, name })
        .then(() => move(otherId, file))
        .then(() => move(fileId, other));
    if (entryId === undefined) return undefined;
    if (kind === "trash") return person.call((_, files) => files.remove({ id: entryId }));
    return kind === "move" && !isWithin(tree, folderId, entryId)
      ? move(entryId, { parentId: folderId, name })
      : undefined;
  }

  #destructive(kind: EditKind, { tree, entryId = 0n, fileIds }: Draw): Promise<unknown> | undefined {
    const { person } = this.#options;
    const [id = 0n, otherId = 0n] = fileIds;
    const file = tree.get(id);
    if (file === undefined) return undefined;
    const target = { parent: { id: file.parentId }, name: file.name };
    if (kind === "moveOnto")
      return person.attempt((_, files) => files.move({ id: otherId }, target, { overwrites: true }));
    if (kind === "saveOften") return this.#saveOften(file.parentId, file.name);
    if (kind === "saveInSteps")
      return person
        .call((_, files) => files.remove({ id }, { isSaving: true }))
        .then(() => this.write(file.parentId, file.name, true));
    if (kind === "purge") return person.attempt((api) => api.purgeEntry({ entryId }));
    if (kind === "purgeVersions")
      return person.attempt((api) => api.purgeOlderVersions({ replacedBeforeMs: 2n ** 45n }));
    return kind === "emptyTrash" ? person.attempt((api) => api.emptyTrash({})) : undefined;
  }

  /** Saves a file more often than the number of recent versions that are kept. */
  async #saveOften(parentId: bigint, name: string): Promise<void> {
    for (let count = 0; count < 34; count++) await this.write(parentId, name);
  }

  async #restore(tree: Snapshot): Promise<void> {
    const { person, topId, random } = this.#options;
    const { entries } = await person.call((api) => api.listTrash({}));
    const isFromTree = ({ originParentId }: Entry): boolean => originParentId === topId || tree.has(originParentId);
    const entryId = pick(random, entries.filter(isFromTree))?.entryId;
    if (entryId !== undefined) await person.call((api) => api.restoreEntry({ entryId }));
  }

  #freeName(tree: Snapshot, folderId: bigint): string {
    const taken = [...tree.values()].filter(({ parentId }) => parentId === folderId).map(({ name }) => name);
    const free = this.#options.hasUniqueNames === true ? [] : commonNames.filter((name) => !taken.includes(name));
    return pick(this.#options.random, free) ?? this.#newName();
  }

  /** No name is the start of another one, so a test can search for a name in any answer. */
  #newName(): string {
    return `<${this.#options.person.caller.userId}-${this.#nameCount++}>`;
  }
}

/** Returns a random item, or undefined if there are none. */
export function pick<T>(random: SeededRandom, items: readonly T[]): T | undefined {
  return items.length === 0 ? undefined : random.pick(items);
}

function isWithin(tree: Snapshot, entryId: bigint, folderId: bigint): boolean {
  const parentId = tree.get(entryId)?.parentId;
  return entryId === folderId || (parentId !== undefined && isWithin(tree, parentId, folderId));
}
