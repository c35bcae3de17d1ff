import { toHex } from "@holdfast/base";
import {
  ALL_FORMATS,
  BufferTarget,
  CustomSource,
  type EncodedPacket,
  EncodedPacketSink,
  EncodedVideoPacketSource,
  Input,
  type InputVideoTrack,
  MkvOutputFormat,
  Output,
} from "mediabunny";
import { decodeFrame } from "../node/ffmpeg.ts";
import { DecodeFailure, type SourceFile } from "./source-file.ts";
import { openPicture, toWebp } from "./webp.ts";

/**
 * Many videos start with black, so the poster is taken later: after a tenth of the video, but at most after this many
 * seconds.
 */
const posterAtSMax = 10;
/** How many more key frames are tried when that one is dark. */
const darkFramesMax = 3;

/**
 * Containers that only ffmpeg can read, with ffmpeg's names. It gets the start of the file and returns the first frame.
 */
const olderContainers: readonly (readonly [format: string, signature: RegExp])[] = [
  ["avi", /^52494646.{8}41564920/],
  ["asf", /^3026b275/],
  ["flv", /^464c5601/],
  ["mpeg", /^000001b[a3]/],
  ["mpegts", /^47/],
];
const beginningBytes = 8 * 1024 * 1024;

/**
 * Returns a frame from near the start of a video. The container is parsed here, so that only its index and one frame
 * are read; ffmpeg decodes that frame. Undefined if ffmpeg is not installed.
 */
export async function decodeVideo(file: SourceFile, sidePx: number): Promise<Uint8Array | undefined> {
  const input = openVideo(file);
  const older = olderContainers.find(([, signature]) => signature.test(toHex(file.head.subarray(0, 16))))?.[0];
  const track = older === undefined ? await input.getPrimaryVideoTrack() : null;
  // The codec is too old for our parser, so its frames cannot be found.
  if (older === undefined && (track === null || track.codec === null)) return undefined;
  const frame =
    track === null
      ? await decodeFrame(await file.read({ offsetBytes: 0, lengthBytes: beginningBytes }), older ?? "")
      : await decodePoster(track, (await input.computeDuration()) / 10);
  if (frame === undefined) return undefined;
  if (frame.length === 0) throw new DecodeFailure("unknown", "ffmpeg cannot decode the video's frame");
  return toWebp(openPicture(frame), sidePx);
}

/** Opens a video for reading parts of it. */
export function openVideo(file: SourceFile): Input {
  const read = (startBytes: number, endBytes: number): Promise<Uint8Array> =>
    file.read({ offsetBytes: startBytes, lengthBytes: endBytes - startBytes });
  return new Input({ source: new CustomSource({ getSize: () => file.sizeBytes, read }), formats: ALL_FORMATS });
}

/** Decodes the last key frame before a time, or the first of the next ones that is not dark. */
async function decodePoster(track: InputVideoTrack, atS: number): Promise<Uint8Array | undefined> {
  const packets = new EncodedPacketSink(track);
  let packet = (await packets.getKeyPacket(Math.min(atS, posterAtSMax))) ?? (await packets.getFirstPacket());
  const first = await decodeFrame(await videoOf(track, packet), "matroska");
  if (!(await isDark(first))) return first;
  for (let attempt = 0; attempt < darkFramesMax && packet !== null; attempt++) {
    packet = await packets.getNextKeyPacket(packet);
    const frame = packet === null ? undefined : await decodeFrame(await videoOf(track, packet), "matroska");
    if (frame !== undefined && frame.length > 0 && !(await isDark(frame))) return frame;
  }
  return first;
}

/** Whether a frame shows next to nothing, as before a film fades in. */
async function isDark(frame: Uint8Array | undefined): Promise<boolean> {
  if (frame === undefined || frame.length === 0) return false;
  const { channels } = await openPicture(frame).stats();
  return channels.every(({ mean, stdev }) => mean < 20 && stdev < 10);
}

/** Returns a Matroska file that contains only this key frame. */
async function videoOf(track: InputVideoTrack, packet: EncodedPacket | null): Promise<Uint8Array> {
  const decoderConfig = await track.getDecoderConfig();
  if (packet === null || track.codec === null || decoderConfig === null)
    throw new DecodeFailure("unknown", "the video has no frame that can be read");
  const target = new BufferTarget();
  const output = new Output({ format: new MkvOutputFormat(), target });
  const source = new EncodedVideoPacketSource(track.codec);
  output.addVideoTrack(source, { rotation: track.rotation });
  await output.start();
  await source.add(packet.clone({ timestamp: 0 }), { decoderConfig });
  await output.finalize();
  return new Uint8Array(target.buffer ?? new ArrayBuffer());
}
