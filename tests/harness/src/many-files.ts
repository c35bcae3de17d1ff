import { hash, randomBytes } from "node:crypto";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { EdgeClient } from "./edge-client.ts";

const filesPerFolder = 20;
const clientCount = 8;

/** A large set of numbered files, in folders of 20. Their contents follow from their numbers, and do not compress. */
export class ManyFiles {
  readonly #count: number;
  readonly #sizeBytesOf: (number: number) => number;

  /** The default size is just above the 4 KiB that earlier versions stored in the masters' rows. */
  constructor(count: number, sizeBytesOf: (number: number) => number = () => 4200) {
    this.#count = count;
    this.#sizeBytesOf = sizeBytesOf;
  }

  /** Uploads all files, with one request for each folder. Throws if a file is refused. */
  upload(client: EdgeClient): Promise<void> {
    return this.#forEachFolder(async (name, numbers) => {
      const parentId = (await client.drive.createFolder({ parentId: client.rootId, name })).entry?.entryId ?? 0n;
      await put(
        client,
        numbers.map((number) => ({ parentId, name: nameOf(number), content: this.#contentOf(number) })),
      );
    });
  }

  /** Overwrites evenly scattered files with random content, and returns their total size in bytes. */
  async overwrite(client: EdgeClient, count: number): Promise<number> {
    const files = [];
    for (let position = 0; position < count; position++) {
      const number = Math.floor((position * this.#count) / count);
      const { entry } = await client.drive.getEntry({ path: `/${folderOf(number)}` });
      files.push({
        parentId: entry?.entryId ?? 0n,
        name: nameOf(number),
        content: randomBytes(this.#sizeBytesOf(number)),
      });
    }
    await put(client, files);
    return files.reduce((sum, { content }) => sum + content.length, 0);
  }

  /** Throws unless every file is listed with its size, and one file of each folder has the right content. */
  verify(client: EdgeClient): Promise<void> {
    return this.#forEachFolder(async (name, numbers) => {
      const folderId = (await client.drive.getEntry({ path: `/${name}` })).entry?.entryId ?? 0n;
      const { entries } = await client.drive.listFolder({ folderId, limit: filesPerFolder });
      for (const number of numbers) {
        const entry = entries.find((each) => each.name === nameOf(number));
        if (entry?.sizeBytes !== BigInt(this.#sizeBytesOf(number))) throw new Error(`File ${number} is lost.`);
        if (number !== numbers.at(-1)) continue;
        const content = await (await client.get(entry.entryId)).bytes();
        if (!this.#contentOf(number).equals(content)) throw new Error(`File ${number} has the wrong content.`);
      }
    });
  }

  #contentOf(number: number): Buffer {
    return hash("shake128", String(number), { outputEncoding: "buffer", outputLength: this.#sizeBytesOf(number) });
  }

  async #forEachFolder(work: (name: string, numbers: readonly number[]) => Promise<void>): Promise<void> {
    const clients = Array.from({ length: clientCount }, async (_, client) => {
      for (let first = client * filesPerFolder; first < this.#count; first += clientCount * filesPerFolder) {
        const length = Math.min(filesPerFolder, this.#count - first);
        await work(
          folderOf(first),
          Array.from({ length }, (_unused, offset) => first + offset),
        );
      }
    });
    await Promise.all(clients);
  }
}

const folderOf = (number: number): string => `folder-${Math.floor(number / filesPerFolder)}`;
const nameOf = (number: number): string => `file-${number}.bin`;

async function put(
  { drive }: EdgeClient,
  files: readonly { parentId: bigint; name: string; content: Uint8Array }[],
): Promise<void> {
  const { results } = await drive.putFiles({
    files: files.map((file) => ({ ...file, conflict: ConflictPolicy.REPLACE })),
  });
  for (const { error } of results) if (error !== undefined) throw new Error(`A file was not stored: ${error.message}`);
}
