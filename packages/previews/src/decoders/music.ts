import { type IAudioMetadata, parseBlob, selectCover } from "music-metadata";
import type { SourceFile } from "./source-file.ts";
import { openJpeg, toWebp } from "./webp.ts";

/** Returns the cover of a music file; undefined if it has none. */
export async function decodeMusic(file: SourceFile, sidePx: number): Promise<Uint8Array | undefined> {
  const { common } = await readSoundTags(file, { withCovers: true });
  const cover = selectCover(common.picture);
  return cover === null ? undefined : toWebp(openJpeg(cover.data), sidePx);
}

/** Reads the tags of a music file without reading its audio. */
export function readSoundTags(
  file: SourceFile,
  { withCovers }: { readonly withCovers: boolean },
): Promise<IAudioMetadata> {
  return parseBlob(new FileParts(file), { duration: false, skipCovers: !withCovers });
}

/** Adapts a file to the `Blob` interface, which the library expects. Reads only the requested parts. */
class FileParts extends Blob {
  readonly #file: SourceFile;
  readonly #startBytes: number;
  readonly #endBytes: number;

  constructor(file: SourceFile, startBytes = 0, endBytes = file.sizeBytes) {
    super();
    this.#file = file;
    this.#startBytes = startBytes;
    this.#endBytes = Math.min(endBytes, file.sizeBytes);
  }

  override get size(): number {
    return this.#endBytes - this.#startBytes;
  }

  override slice(startBytes = 0, endBytes = this.size): Blob {
    return new FileParts(this.#file, this.#startBytes + startBytes, this.#startBytes + endBytes);
  }

  override async arrayBuffer(): Promise<ArrayBuffer> {
    const range = { offsetBytes: this.#startBytes, lengthBytes: this.size };
    return Uint8Array.from(await this.#file.read(range)).buffer;
  }
}
