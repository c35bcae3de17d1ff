import { toHex } from "@holdfast/base";
import {
  BufferTarget,
  type EncodedPacket,
  EncodedPacketSink,
  EncodedVideoPacketSource,
  type InputVideoTrack,
  MkvOutputFormat,
  Output,
} from "mediabunny";
import { convertToSrgb, loggedColourSpace } from "../core/colour-space.ts";
import { findMovieIndex } from "../core/movie-index.ts";
import { decodeFrames, type VideoFrame } from "../node/ffmpeg.ts";
import { fallBack } from "./decoder-fallback.ts";
import { openIndexed, streamOf } from "./film-source.ts";
import { DecodeFailure, runPlan, type SourceFile } from "./source-file.ts";
import { openRgba, toWebp } from "./webp.ts";

/**
 * The poster frame is taken after a tenth of the video, because many videos start with black frames. In a long video,
 * it is taken after this many seconds instead.
 */
const posterAtSMax = 10;
/** A frame with less contrast than this is almost blank, as before a video fades in from black or white. */
const contrastMin = 12;
/** A video is still fading in if a frame's contrast exceeds that of all earlier frames by this factor. */
const fadeInFactor = 1.15;

/** A frame in sRGB, with the transformations that still have to be applied: a clockwise rotation, then mirroring. */
interface Poster extends VideoFrame {
  readonly contrast: number;
  readonly degrees?: number;
  readonly isMirrored?: boolean;
}

/**
 * Returns a frame of a video, preferably a frame that is not blank. Returns undefined if ffmpeg is not installed or the
 * file has no video track.
 */
export async function decodeVideo(file: SourceFile, sidePx: number): Promise<Uint8Array | undefined> {
  if (await isEncrypted(file)) throw new DecodeFailure("locked", "the video is encrypted");
  // If mediabunny fails, the file is streamed to ffmpeg, which knows more codecs and tolerates more errors.
  let poster = await posterByIndex(file, sidePx).catch(fallBack);
  if (poster === undefined || poster.contrast < contrastMin) {
    const streamed = await posterOf(streamOf(file), { sidePx });
    if (streamed === undefined) return undefined;
    poster = clearer(poster, streamed.poster);
    if (/DRM protected/.test(streamed.log)) throw new DecodeFailure("locked", "the video is encrypted");
    if (poster === undefined) return throwUnlessAudioOnly(streamed.log);
  }
  const { pixels, widthPx, heightPx, degrees = 0, isMirrored = false } = poster;
  const picture = openRgba(pixels, widthPx, heightPx).removeAlpha();
  // Sharp mirrors before it rotates.
  return toWebp(picture.flop(isMirrored).rotate(isMirrored ? 360 - degrees : degrees), sidePx);
}

/**
 * Returns whether the file's header describes an encrypted track. MP4 files are checked for an encrypted sample entry
 * (ISO/IEC 14496-12, 8.12), and Matroska files for a ContentEncryption element (RFC 9559).
 */
export async function isEncrypted(file: SourceFile): Promise<boolean> {
  const index = (await runPlan(file, findMovieIndex()))?.index;
  if (index === undefined)
    return /^1a45dfa3(..)*?6d80(..){1,8}6240(..){1,32}5035(..){1,8}47e1/.test(toHex(file.head.subarray(0, 4096)));
  const start = await file.read({ ...index, lengthBytes: Math.min(index.lengthBytes, 65_536) });
  return /stsd.{12}(encv|drmi)/s.test(Buffer.from(start).toString("latin1"));
}

/** Throws the reason why ffmpeg produced no frame, unless the file has no video track. */
function throwUnlessAudioOnly(log: string): undefined {
  if (/Stream map .* matches no streams/.test(log)) return undefined;
  const lastWords = log.trim().split("\n").slice(-3).join(" ");
  throw new DecodeFailure(/moov atom not found/.test(log) ? "damaged" : "unknown", lastWords);
}

/**
 * Decodes up to three key frames, and stops at the first frame that is not blank. Only the index and these frames are
 * read.
 */
async function posterByIndex(file: SourceFile, sidePx: number): Promise<Poster | undefined> {
  const input = openIndexed(file);
  const track = await input.getPrimaryVideoTrack();
  if (track === null) return undefined;
  const packets = new EncodedPacketSink(track);
  const durationS = await input.computeDuration();
  const { num, den } = await track.getPixelAspectRatio();
  const pixelAspect = num === den ? undefined : `${num}/${den}`;
  let best: Poster | undefined;
  let triedS: number | undefined;
  for (const atS of [Math.min(durationS / 10, posterAtSMax), durationS / 4, durationS / 2]) {
    const packet = (await packets.getKeyPacket(atS)) ?? (await packets.getFirstPacket());
    if (packet === null || packet.timestamp === triedS) continue;
    triedS = packet.timestamp;
    best = clearer(best, (await posterOf([await filmOf(track, packet)], { sidePx, pixelAspect }))?.poster);
    if (best === undefined || best.contrast >= contrastMin) break;
  }
  return best && { ...best, degrees: await track.getRotation(), isMirrored: await track.getFlip() };
}

/**
 * Returns a Matroska file that contains only this key frame. The rotation is omitted, because only some versions of
 * ffmpeg apply it.
 */
async function filmOf(track: InputVideoTrack, packet: EncodedPacket): Promise<Uint8Array> {
  const [codec, decoderConfig] = [await track.getCodec(), await track.getDecoderConfig()];
  if (codec === null || decoderConfig === null) throw new DecodeFailure("unknown", "mediabunny lacks the codec");
  const target = new BufferTarget();
  const output = new Output({ format: new MkvOutputFormat(), target });
  const source = new EncodedVideoPacketSource(codec);
  output.addVideoTrack(source);
  await output.start();
  await source.add(packet.clone({ timestamp: 0 }), { decoderConfig });
  await output.finalize();
  return new Uint8Array(target.buffer ?? new ArrayBuffer());
}

/**
 * Decodes a video until it has faded in, and returns the clearest frame so far. Returns undefined if ffmpeg is not
 * installed.
 */
async function posterOf(
  film: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  options: { readonly sidePx: number; readonly pixelAspect?: string | undefined },
): Promise<{ readonly poster: Poster | undefined; readonly log: string } | undefined> {
  const found: { poster?: Poster | undefined } = {};
  const log = await decodeFrames(film, {
    ...options,
    onFrame(frame) {
      const [before, contrast] = [found.poster?.contrast ?? 0, contrastOf(frame)];
      found.poster = clearer(found.poster, { ...frame, contrast });
      return before < contrastMin || contrast > before * fadeInFactor;
    },
  });
  if (log === undefined) return undefined;
  if (found.poster !== undefined) convertToSrgb(found.poster.pixels, loggedColourSpace(log));
  return { poster: found.poster, log };
}

/**
 * Returns the standard deviation of the channel that varies most. The channel's mean, scaled to less than 1, is added
 * as a tie-breaker, so that the brightest of several blank frames wins.
 */
function contrastOf({ pixels }: VideoFrame): number {
  const count = pixels.length / 4;
  const contrasts = [0, 1, 2].map((channel) => {
    let [sum, sumOfSquares] = [0, 0];
    for (let at = channel; at < pixels.length; at += 4) {
      sum += pixels[at] ?? 0;
      sumOfSquares += (pixels[at] ?? 0) ** 2;
    }
    return Math.sqrt(Math.max(0, sumOfSquares / count - (sum / count) ** 2)) + sum / count / 255;
  });
  return Math.max(...contrasts);
}

function clearer(first: Poster | undefined, second: Poster | undefined): Poster | undefined {
  return (second?.contrast ?? -1) > (first?.contrast ?? -1) ? second : first;
}
