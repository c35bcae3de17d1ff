import { crc32 } from "node:zlib";
import { nodeFolderNames, parseObject } from "@holdfast/base";
import { Semaphore } from "@holdfast/runtime";
import type { DataDirectories } from "./data-directories.ts";
import { refuseNewer } from "./refuse-newer.ts";

const fileName = nodeFolderNames.highestTerm;

/** The file has a fixed length, so that it can be overwritten in place on a full disk. */
const fileBytes = 64;

/**
 * The highest Raft term that this node has seen, stored durably in `term.json`. A command with a lower term comes from
 * a deposed leader and is refused, even after a restart.
 */
export class HighestTerm {
  readonly #directories: DataDirectories;
  readonly #saveLock = new Semaphore(1);
  #term: number;
  #durableTerm: number;

  constructor(directories: DataDirectories, term: number) {
    this.#directories = directories;
    this.#term = term;
    this.#durableTerm = term;
  }

  get term(): number {
    return this.#term;
  }

  /**
   * Records a term and waits until it is durable. Returns false if a higher term has already been seen. If the write
   * fails, the disk error is thrown and the next call retries the write.
   */
  async observe(term: number): Promise<boolean> {
    this.#term = Math.max(this.#term, term);
    if (this.#durableTerm < this.#term) await this.#saveLock.run(() => this.#save());
    return term >= this.#term;
  }

  async #save(): Promise<void> {
    const term = this.#term;
    if (this.#durableTerm >= term) return;
    const fields = { formatVersion: 1, term };
    const content = JSON.stringify({ ...fields, crc32: crc32(JSON.stringify(fields)) });
    await this.#directories.replaceOrOverwrite(fileName, `${content.padEnd(fileBytes - 1)}\n`);
    this.#durableTerm = term;
  }
}

/**
 * Reads the highest term stored in any data directory, or 0 if there is none. A damaged file is ignored, because a
 * corrupted term that is too high would make the node reject every leader, whereas a missing term is restored by the
 * next heartbeat. Throws `invalidArgument` if a newer version of Holdfast wrote the file. Disk errors are passed on.
 */
export async function openHighestTerm(directories: DataDirectories): Promise<HighestTerm> {
  const terms = (await directories.read(fileName)).map(({ text }) => termFrom(text));
  return new HighestTerm(directories, Math.max(0, ...terms));
}

function termFrom(text: string): number {
  const { crc32: checksum, ...content } = parseObject(text) ?? {};
  // The checksum is optional, because earlier versions of Holdfast did not write one.
  if (checksum !== undefined && checksum !== crc32(JSON.stringify(content))) return 0;
  refuseNewer(fileName, content);
  const { term } = content;
  return typeof term === "number" && Number.isSafeInteger(term) && term >= 0 ? term : 0;
}
