import decode, { init } from "@jsquash/jxl/decode.js";
import { readInstalledFile } from "../node/installed-file.ts";
import { readWhole, type SourceFile } from "./source-file.ts";
import { openRgba, toWebp } from "./webp.ts";

/** Replaces the browser's `ImageData`, which the decoder expects. */
class Pixels {
  readonly data: Uint8ClampedArray;
  readonly width: number;
  readonly height: number;

  constructor(data: Uint8ClampedArray, width: number, height: number) {
    this.data = data;
    this.width = width;
    this.height = height;
  }
}

let isReady = false;

/** Decodes JPEG XL. The decoder applies orientation and colour profile. */
export async function decodeJpegXl(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  if (!isReady) {
    Object.assign(globalThis, { ImageData: Pixels });
    await init({ wasmBinary: await readInstalledFile("@jsquash/jxl/codec/dec/jxl_dec.wasm") });
    isReady = true;
  }
  const { data, width, height } = await decode(Uint8Array.from(await readWhole(file)).buffer);
  return toWebp(openRgba(Buffer.from(data.buffer), width, height), sidePx);
}
