import { hash } from "node:crypto";
import { readFile, rename, rm } from "node:fs/promises";
import path from "node:path";
import { syncChunkBytes, type SyncFolder } from "@holdfast/tests-conformance";
import { makeContent } from "../workload/contents.ts";
import type { SeededChance } from "../workload/seeded-chance.ts";
import type { Sha1, Tree } from "./judge.ts";

/** Records the changes of both people. See `SyncOutcome`. */
export interface Ledger {
  readonly saved: Map<Sha1, string>;
  readonly discarded: Set<Sha1>;
  /** The number of times that the file was overwritten before it received this content. */
  readonly generations: Map<Sha1, number>;
}

/** Random changes skip names with this prefix, because nextcloudcmd waits for a confirmation if no file remains. */
export const unchangingName = "unchanging";

/**
 * The maximum number of times that a file is overwritten. The limit keeps each file below 32 versions even if there are
 * conflicts. Above 32 versions, Holdfast would start to delete the oldest ones.
 */
const generationsMax = 10;
/** A small number of files makes it likely that both people change the same file. */
const filesMax = 30;

/** Simulates a person who makes random changes to a local folder between runs of the sync client. */
export class Person {
  readonly name: string;
  readonly folder: SyncFolder;
  readonly counts = { changes: 0, runs: 0, failedRuns: 0, conflicts: 0 };
  readonly #chance: SeededChance;
  readonly #ledger: Ledger;
  #nameCount = 0;

  constructor(name: string, folder: SyncFolder, chance: SeededChance, ledger: Ledger) {
    [this.name, this.folder, this.#chance, this.#ledger] = [name, folder, chance, ledger];
  }

  async tree(): Promise<Tree> {
    const tree = new Map<string, Sha1>();
    for (const name of await this.folder.names()) tree.set(name, await this.#contentOf(name));
    return tree;
  }

  /** Runs the sync client, and gives each conflict copy a unique name so that the next run uploads it. */
  async sync(): Promise<void> {
    const { code } = await this.folder.attempt();
    this.counts.runs++;
    if (code !== 0) this.counts.failedRuns++;
    for (const name of (await this.folder.names()).toReversed()) {
      if (!path.basename(name).includes("(conflicted copy")) continue;
      this.counts.conflicts++;
      await rename(this.folder.pathOf(name), this.folder.pathOf(path.join(path.dirname(name), this.#newName("kept"))));
    }
  }

  /** Makes one to four changes. */
  async work(): Promise<void> {
    for (let count = this.#chance.between(1, 4); count > 0; count--, this.counts.changes++) await this.#change();
  }

  /** Creates or overwrites one file. */
  async save(name: string): Promise<void> {
    this.counts.changes++;
    await this.#save(name, await this.folder.names());
  }

  /** Replaces a folder with a file of the same name, or a file with a folder that contains one file. */
  async swapKind(name: string): Promise<void> {
    const names = await this.folder.names();
    const isFolder = names.includes(`${name}/`);
    await this.#remove(isFolder ? `${name}/` : name, names);
    await this.save(isFolder ? name : `${name}/inside`);
  }

  async #change(): Promise<void> {
    const chance = this.#chance;
    const names = (await this.folder.names()).filter((name) => !name.startsWith(unchangingName));
    const files = names.filter((name) => !name.endsWith("/"));
    const places = names.filter((name) => name.endsWith("/") && name !== "Shared with me/");
    // A share itself can be neither moved nor deleted.
    const folders = places.filter((name) => !/^Shared with me\/[^/]+\/$/.test(name));
    const somewhere = () => chance.pick(["", ...places.filter((name) => name.split("/").length < 4)]);
    const draw = chance.draw();
    if (files.length < 5 || (draw < 0.25 && files.length < filesMax)) {
      const parent = somewhere() + (chance.draw() < 0.25 ? `${this.#newName("folder")}/` : "");
      // Both people may create a file with the same name.
      return this.#save(
        parent + (chance.draw() < 0.3 ? `common ${chance.between(1, 5)}` : this.#newName("file")),
        files,
      );
    }
    if (draw < 0.7) return this.#save(chance.pick(files), files);
    const chosen = folders.length > 0 && chance.draw() < 0.25 ? chance.pick(folders) : chance.pick(files);
    if (draw >= 0.86) return this.#remove(chosen, files);
    const parent = somewhere();
    const moved = (parent.startsWith(chosen) ? "" : parent) + this.#newName("moved");
    await rename(this.folder.pathOf(chosen), this.folder.pathOf(moved));
  }

  async #save(name: string, files: readonly string[]): Promise<void> {
    const { saved, discarded, generations } = this.#ledger;
    const former = files.includes(name) ? await this.#contentOf(name) : undefined;
    const generation = former === undefined ? 0 : (generations.get(former) ?? 0) + 1;
    if (generation > generationsMax) return this.#remove(name, files);
    // The sizes cover files that are staged, stored in a pack and in a single chunk, and files that are uploaded in
    // chunks.
    const bytesMax = this.#chance.pick([4000, 4000, 100_000, 100_000, 900_000, 3 * syncChunkBytes]);
    const where = `${this.name}'s change ${this.counts.changes} at ${name}`;
    const { bytes } = makeContent(where, this.#chance.between(Math.floor(bytesMax / 3), bytesMax));
    await this.folder.write(name, bytes);
    if (former !== undefined) discarded.add(former);
    saved.set(hash("sha1", bytes), where);
    generations.set(hash("sha1", bytes), generation);
  }

  async #remove(name: string, files: readonly string[]): Promise<void> {
    for (const file of name.endsWith("/") ? files.filter((one) => one.startsWith(name)) : [name])
      this.#ledger.discarded.add(await this.#contentOf(file));
    await rm(this.folder.pathOf(name), { recursive: true });
  }

  async #contentOf(name: string): Promise<Sha1> {
    return name.endsWith("/") ? "" : hash("sha1", await readFile(this.folder.pathOf(name)));
  }

  #newName(kind: string): string {
    return `${kind} ${this.name} ${++this.#nameCount}`;
  }
}
