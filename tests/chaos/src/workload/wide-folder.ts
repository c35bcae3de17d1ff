import { setTimeout as delay } from "node:timers/promises";
import type { EdgeSession } from "./edge-session.ts";

const pauseMs = 40;
/** The page size is small so that many pages start in the middle of the folder. */
const pageEntries = 50;

/** A folder to which subfolders are added all the time, so that it has hundreds of entries during the faults. */
export class WideFolder {
  readonly #session: EdgeSession;
  readonly #names: string[] = [];
  #folderId = 0n;

  constructor(session: EdgeSession) {
    this.#session = session;
  }

  /** Adds entries until `isEnding` returns true. */
  async fill(isEnding: () => boolean): Promise<void> {
    this.#folderId = await this.#session.createFolder("wide");
    for (let number = 0; !isEnding(); number++) {
      const name = `entry-${number}`;
      await this.#session.createFolder(name, this.#folderId);
      this.#names.push(name);
      await delay(pauseMs);
    }
  }

  /** Number of acknowledged entries. */
  get count(): number {
    return this.#names.length;
  }

  /**
   * Lists the folder page by page and compares it with the acknowledged entries. Returns the difference; undefined if
   * there is none.
   */
  async checkMessage(session: EdgeSession): Promise<string | undefined> {
    const listed: string[] = [];
    let total = 0;
    let cursor: Uint8Array = new Uint8Array();
    do {
      const page = await session.ask(({ gateway, signal }) =>
        gateway.drive.listFolder({ folderId: this.#folderId, limit: pageEntries, cursor }, { signal }),
      );
      listed.push(...page.entries.map(({ name }) => name));
      ({ cursor, totalCount: total } = page);
    } while (cursor.length > 0);
    // The folder may contain one extra entry, because a request to create an entry may have succeeded without being
    // answered.
    const at = this.#names.findIndex((name, position) => listed[position] !== name);
    if (at >= 0) return `entry ${at} of ${this.#names.length} is ${listed[at] ?? "not there"}, ${listed.length} listed`;
    if (listed.length > this.#names.length + 1) return `${listed.length} listed, ${this.#names.length} acknowledged`;
    return total === listed.length ? undefined : `${total} counted, ${listed.length} listed`;
  }
}
