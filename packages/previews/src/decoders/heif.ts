import libheif from "libheif-js/wasm-bundle.js";
import type { ByteRange } from "../core/byte-plan.ts";
import { reasonOf } from "../core/failure.ts";
import { findHeifThumbnail } from "../core/heif-thumbnail.ts";
import { type PixelData, tiffOf } from "../core/tiff-file.ts";
import { toWebpInSrgb } from "./named-colours.ts";
import { DecodeFailure, runPlan, readWhole, type SourceFile } from "./source-file.ts";
import { openPicture } from "./webp.ts";

/** Constants from heif.h. */
const rgb = 1;
const interleavedRgba = 11;
const interleaved = 10;

const rgbaFormat = { bits: 8, channels: 4, colours: "rgb", isPlanar: false, isPacked: false } as const;

/**
 * If the requested thumbnail is at most this large, it is made from the file's embedded thumbnail, which is twenty
 * times cheaper to decode than the photo.
 */
const thumbnailSidePxMax = 512;

/** Decodes HEIF, the format of iPhone photos. libheif applies the orientation, so it must not be applied again. */
export async function decodeHeif(file: SourceFile, sidePx: number): Promise<Uint8Array> {
  const embedded = sidePx <= thumbnailSidePxMax ? await decodeThumbnail(file) : undefined;
  const pixels = embedded ?? decode(await readWhole(file), "whole");
  return toWebpInSrgb(openPicture(tiffOf(pixels)), { head: file.head, sidePx });
}

/**
 * Decodes the embedded thumbnail. Returns undefined if the thumbnail is missing or cannot be decoded, which happens
 * with files from Canon cameras.
 */
async function decodeThumbnail(file: SourceFile): Promise<PixelData | undefined> {
  const ranges = await runPlan(file, findHeifThumbnail());
  if (ranges === undefined) return undefined;
  try {
    return decode(await readSparse(file, ranges), "thumbnail");
  } catch (error) {
    if (error instanceof DecodeFailure) return undefined;
    throw error;
  }
}

/** Builds a file with zeros in place of the parts that were not read, because libheif checks that all offsets exist. */
async function readSparse(file: SourceFile, ranges: readonly ByteRange[]): Promise<Uint8Array> {
  const sparse = new Uint8Array(file.sizeBytes);
  for (const range of ranges) sparse.set(await file.read(range), range.offsetBytes);
  return sparse;
}

/** Decodes to pixels with the photo's colour profile. libheif does not convert colours, and iPhones do not use sRGB. */
function decode(bytes: Uint8Array, which: "whole" | "thumbnail"): PixelData {
  // libheif writes its results through pointers: a `heif_error` struct, one returned pointer, and the row stride.
  const results = libheif._malloc(32);
  const [error, result, stride] = [results, results + 16, results + 20];
  const numberAt = (pointer: number): number => new DataView(libheif.HEAPU8.buffer).getUint32(pointer, true);
  const check = (): void => {
    if (numberAt(error) === 0) return;
    const text = libheif.HEAPU8.subarray(numberAt(error + 8), numberAt(error + 8) + 300);
    const message = new TextDecoder().decode(text.subarray(0, text.indexOf(0)));
    throw new DecodeFailure(reasonOf(message), message);
  };
  const context = libheif._heif_context_alloc();
  const source = libheif._malloc(bytes.length);
  // Each handle keeps the whole context in memory until it is released.
  const handles: number[] = [];
  let image: number | undefined;
  try {
    libheif.HEAPU8.set(bytes, source);
    libheif._heif_context_read_from_memory_without_copy(error, context, source, bytes.length, 0);
    check();
    libheif._heif_context_get_primary_image_handle(error, context, result);
    check();
    const whole = numberAt(result);
    handles.push(whole);
    const colourProfile = colourProfileOf(whole, error);
    if (which === "thumbnail" && libheif._heif_image_handle_get_list_of_thumbnail_IDs(whole, result, 1) === 1) {
      libheif._heif_image_handle_get_thumbnail(error, whole, numberAt(result), result);
      check();
      handles.push(numberAt(result));
    }
    libheif._heif_decode_image(error, numberAt(result), result, rgb, interleavedRgba, 0);
    check();
    image = numberAt(result);
    const pixels = libheif._heif_image_get_plane_readonly(image, interleaved, stride);
    const widthPx = libheif._heif_image_get_width(image, interleaved);
    const heightPx = libheif._heif_image_get_height(image, interleaved);
    const rowBytes = numberAt(stride);
    const data = new Uint8Array(widthPx * heightPx * 4);
    for (let row = 0; row < heightPx; row++) {
      const start = pixels + row * rowBytes;
      data.set(libheif.HEAPU8.subarray(start, start + widthPx * 4), row * widthPx * 4);
    }
    return { ...rgbaFormat, widthPx, heightPx, stripLengthsBytes: [data.length], data, colourProfile };
  } finally {
    if (image !== undefined) libheif._heif_image_release(image);
    for (const handle of handles) libheif._heif_image_handle_release(handle);
    libheif._heif_context_free(context);
    libheif._free(source);
    libheif._free(results);
  }
}

function colourProfileOf(handle: number, error: number): Uint8Array | undefined {
  const lengthBytes = libheif._heif_image_handle_get_raw_color_profile_size(handle);
  if (lengthBytes === 0) return undefined;
  const bytes = libheif._malloc(lengthBytes);
  libheif._heif_image_handle_get_raw_color_profile(error, handle, bytes);
  const profile = libheif.HEAPU8.slice(bytes, bytes + lengthBytes);
  libheif._free(bytes);
  return profile;
}
