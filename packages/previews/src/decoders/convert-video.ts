import { mebibyte, parseObject } from "@holdfast/base";
import { cutTransportStream } from "../core/cut-transport-stream.ts";
import { readMatroskaKeyFrames } from "../core/matroska.ts";
import {
  alignToKeyFrames,
  cutOf,
  planVideo,
  segmentOptions,
  spanOf,
  videoReportEntries,
  type VideoPlan,
} from "../core/video-plan.ts";
import type { VideoAccess, VideoSegment } from "../jobs.ts";
import { runThroughProxy } from "../node/ffmpeg.ts";
import { DecodeFailure, runPlan, type SourceFile } from "./source-file.ts";
import { isEncrypted } from "./video.ts";

/** How far before a segment its key frame is looked for. Cameras write one every second, and most encoders every ten. */
const lookBacksS = [1.5, 12];
const scannedBytesMax = 256 * mebibyte;

/** Returns a `VideoPlan` as JSON, or undefined if the file is not a video of a known length. Throws `DecodeFailure`. */
export async function readVideoPlan(file: SourceFile, access: VideoAccess): Promise<Uint8Array | undefined> {
  if (await isEncrypted(file)) throw new DecodeFailure("locked", "the video is encrypted");
  const plan = planVideo(await probe(access, ["-show_entries", videoReportEntries]));
  if (plan === undefined) return undefined;
  const aligned = plan.video.isCopied
    ? alignToKeyFrames(plan, await listKeyFramesS(file, plan, access), file.sizeBytes)
    : plan;
  return new TextEncoder().encode(JSON.stringify(aligned));
}

/** Returns the timestamps of the key frames, or none if a large file would have to be read to find them. */
async function listKeyFramesS(file: SourceFile, plan: VideoPlan, access: VideoAccess): Promise<number[]> {
  const indexed = await runPlan(file, readMatroskaKeyFrames(file.head, plan.video.index + 1));
  return indexed.length > 0 || file.sizeBytes > scannedBytesMax ? indexed : scanKeyFramesS(plan, "%", access);
}

/** Reads the packets in an interval, which has ffprobe's form "START%END", and returns the key frames' timestamps. */
async function scanKeyFramesS({ video }: VideoPlan, interval: string, access: VideoAccess): Promise<number[]> {
  const options = `-select_streams ${video.index} -read_intervals ${interval} -show_entries packet=pts_time,flags`;
  const report: { packets?: { pts_time?: string; flags: string }[] } = await probe(access, options.split(" "));
  const keyFrames = report.packets?.filter(({ flags }) => flags.startsWith("K")) ?? [];
  return keyFrames.map((packet) => Number(packet.pts_time)).filter(Number.isFinite);
}

/** Returns one segment as an MPEG transport stream. Throws `DecodeFailure`. */
export async function convertSegment({ plan, number }: VideoSegment, access: VideoAccess): Promise<Uint8Array> {
  const needsKeyFrame = number > 0 && !plan.seeksToKeyFrames && !plan.video.isCopied;
  const decodeFromS = needsKeyFrame ? await findKeyFrameS(plan, spanOf(plan, number)[0], access) : undefined;
  const result = await runThroughProxy("ffmpeg", access, segmentOptions(plan, number, decodeFromS));
  // Some builds of ffmpeg cannot convert HDR colours. A pale video is better than none.
  if (plan.video.isHdr && result.status !== 0 && result.status !== undefined)
    return convertSegment({ plan: { ...plan, video: { ...plan.video, isHdr: false } }, number }, access);
  return cutTransportStream(outputOf(result), cutOf(plan, number));
}

/** Returns the time of the last key frame before `timeS`. Both are measured from the start of the video. */
async function findKeyFrameS(plan: VideoPlan, timeS: number, access: VideoAccess): Promise<number> {
  for (const lookBackS of lookBacksS) {
    const start = timeS > lookBackS ? plan.startS + timeS - lookBackS : "";
    const keyFrameS = (await scanKeyFramesS(plan, `${start}%${plan.startS + timeS}`, access)).at(-1);
    if (keyFrameS !== undefined) return keyFrameS - plan.startS;
  }
  // In DVD video, not every frame has a timestamp.
  return timeS - Math.max(...lookBacksS);
}

async function probe(access: VideoAccess, options: readonly string[]): Promise<object> {
  const result = await runThroughProxy("ffprobe", access, { input: options, output: ["-of", "json=compact=1"] });
  return parseObject(outputOf(result).toString()) ?? {};
}

function outputOf({ status, output, errors }: Awaited<ReturnType<typeof runThroughProxy>>): Buffer {
  if (status === 0 && output.length > 0) return output;
  if (status === undefined) throw new DecodeFailure("crashed", errors);
  throw new DecodeFailure(status === 0 || errors.includes("moov atom not found") ? "damaged" : "unknown", errors);
}
