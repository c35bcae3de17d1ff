/**
 * Runs ffmpeg and ffprobe on bytes from a pipe, or from a proxy that serves a single file. All other protocols are
 * disabled, as are formats that refer to other files, such as playlists. A malicious file therefore cannot make the
 * tools read the disk or reach the network.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { pipeline } from "node:stream/promises";
import { handledElsewhere, ignoringCodes, parseObject } from "@holdfast/base";
import type { VideoAccess } from "../jobs.ts";
import { runProgram } from "./run-program.ts";

/** The allowed containers and raw video streams. ffmpeg ignores names that it does not know. */
const formats =
  "mov,matroska,avi,asf,flv,live_flv,mpeg,mpegts,ogg,rm,mxf,gxf,lxf,dv,nut,nsv,nuv,wtv,ty,pva,ivf,ivr,swf,vivo,dhav,ifv," +
  "mlv,r3d,cine,ser,mtv,smjpeg,yuv4mpegpipe,mpegvideo,m4v,h261,h263,h264,hevc,vvc,vc1,av1,obu,dirac,dnxhd,mjpeg,cavsvideo," +
  "avs2,avs3,flic,bink,smk,roq,4xm,ipmovie,film_cpk,thp,wsvqa,ea,vmd,xmv,psxstr,anm,cdxl,mv,rpl,dxa,pmp,moflex,vc1test," +
  "mjpeg_2000,mpjpeg,gif,apng,kux,mxg,nc,sdr2,luodat,lvf,lmlm4,iv8,ingenient,msnwctcp,vividas,ipu,mgsts,dfa,bethsoftvid," +
  "bfi,bmv,c93,cdg,dsicin,gdv,hnm,idcin,iff,jv,mm,mods,mvi,paf,rl2,sga,siff,smush,tiertexseq,tmv,wc3movie,yop,argo_brp,avs";
const restrictions = ["-hide_banner", "-format_whitelist", formats, "-max_pixels", "70000000"];
const inputOptions = [...restrictions, "-protocol_whitelist", "pipe", "-threads", "1"];
/** The only URL that the proxy of a video job serves. The host cannot exist (RFC 2606). */
export const proxiedFileUrl = "http://holdfast.invalid:80/video";
const logLengthMax = 256 * 1024;
const reportBytesMax = 16 * 1024 * 1024;

/** A frame as it is displayed, with four bytes per pixel (RGBA). */
export interface VideoFrame {
  readonly widthPx: number;
  readonly heightPx: number;
  readonly pixels: Uint8Array;
}

interface FrameOptions {
  readonly sidePx: number;
  /** The aspect ratio of the pixels, such as "64/45", if the stream does not state it. */
  readonly pixelAspect?: string | undefined;
  /** Returns whether another frame is wanted. */
  readonly onFrame: (frame: VideoFrame) => boolean;
}

/**
 * Decodes the frames at 0, 0.25, 0.5, 1, 2, 4 ... seconds. The frames are upright and deinterlaced, and have square
 * pixels. Returns ffmpeg's log, which states the frames' colour space. Returns undefined if ffmpeg is not installed.
 */
export function decodeFrames(
  film: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { sidePx, pixelAspect, onFrame }: FrameOptions,
): Promise<string | undefined> {
  const factor = `min(1,${sidePx}/max(iw*sar,ih))`;
  const filters = [
    ...(pixelAspect === undefined ? [] : [`setsar=${pixelAspect}:max=10000`]),
    "yadif=deint=interlaced",
    "select='isnan(prev_selected_t)+gte(t-prev_selected_t,max(0.25,prev_selected_t-start_t))'",
    // Renumber the frames to one per second, matching `-r`, so that ffmpeg neither repeats nor drops any.
    "setpts=N/TB",
    "showinfo=checksum=0",
    `scale=w='max(1,round(iw*sar*${factor}))':h='max(1,round(ih*${factor}))':flags=bicubic+accurate_rnd+full_chroma_int`,
  ];
  const input = ["-nostats", "-timelimit", "15", "-filter_threads", "1", ...inputOptions, "-i", "pipe:0"];
  // "V" selects a video stream that is not cover art.
  const output = ["-map", "0:V:0", "-vf", filters.join(), "-frames:v", "9", "-pix_fmt", "rgba", "-c:v", "pam"];
  const pipe = ["-r", "1", "-threads", "1", "-f", "image2pipe", "pipe:1"];
  return run("ffmpeg", [...input, ...output, ...pipe], film, async (stdout) => {
    for await (const frame of framesIn(stdout)) if (!onFrame(frame)) return;
  });
}

/** Splits ffmpeg's output into frames. Each frame consists of a PAM header followed by pixels. */
async function* framesIn(output: AsyncIterable<Buffer>): AsyncGenerator<VideoFrame> {
  let parts: Buffer[] = [];
  let missingBytes = 0;
  for await (const part of output) {
    parts.push(part);
    missingBytes -= part.length;
    while (missingBytes <= 0) {
      const held = Buffer.concat(parts);
      parts = [held];
      const head = /^P7\nWIDTH (\d+)\nHEIGHT (\d+)\n[^]*?ENDHDR\n/.exec(held.toString("latin1", 0, 256));
      if (head === null) break;
      const [widthPx, heightPx, start] = [Number(head[1]), Number(head[2]), head[0].length];
      const end = start + widthPx * heightPx * 4;
      missingBytes = end - held.length;
      if (missingBytes > 0) break;
      parts = [held.subarray(end)];
      yield { widthPx, heightPx, pixels: held.subarray(start, end) };
    }
  }
}

/**
 * Runs ffprobe with `entries` as its `-show_entries` option, and returns the parsed JSON output. Returns undefined if
 * ffprobe is not installed or cannot read the video.
 */
export async function probe(film: AsyncIterable<Uint8Array>, entries: string): Promise<unknown> {
  const parts: Buffer[] = [];
  const options = ["-v", "error", ...inputOptions, "-show_entries", entries, "-of", "json=compact=1", "pipe:0"];
  await run("ffprobe", options, film, async (stdout) => {
    let lengthBytes = 0;
    for await (const part of stdout) {
      parts.push(part);
      lengthBytes += part.length;
      if (lengthBytes > reportBytesMax) return;
    }
  });
  return parseObject(Buffer.concat(parts).toString());
}

/** Runs ffmpeg or ffprobe on the file of a video job, with options for the input and for the output. */
export function runThroughProxy(
  program: "ffmpeg" | "ffprobe",
  { proxyUrl, threadCount }: VideoAccess,
  options: Record<"input" | "output", readonly string[]>,
): ReturnType<typeof runProgram> {
  const threads = ["-threads", String(threadCount)];
  const input = [
    ...restrictions,
    "-protocol_whitelist",
    "http,tcp",
    ...threads,
    ...options.input,
    "-i",
    proxiedFileUrl,
  ];
  const pipe = program === "ffmpeg" ? ["-filter_threads", String(threadCount), ...threads, "pipe:1"] : [];
  const environment = { http_proxy: proxyUrl, MALLOC_ARENA_MAX: "2" };
  return runProgram([program, "-v", "error", ...input, ...options.output, ...pipe], { environment });
}

/** Returns whether ffmpeg is installed with the H.264 encoder libx264. */
export async function canConvertVideos(): Promise<boolean> {
  const command = "ffmpeg -v error -f lavfi -i color=s=16x16:d=0.04 -c:v libx264 -f null -";
  return (await runProgram(command.split(" "), { timeoutMs: 60_000 })).status === 0;
}

/**
 * Runs a program until `readOutput` returns, and then kills it. Returns the program's log, or undefined if the program
 * is not installed. Throws the system error if it cannot be started for another reason.
 */
async function run(
  program: string,
  options: readonly string[],
  input: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  readOutput: (stdout: AsyncIterable<Buffer>) => Promise<void>,
): Promise<string | undefined> {
  const child = spawn(program, options);
  // A missing program causes EACCES instead of ENOENT if PATH contains a folder that cannot be searched.
  const started = await once(child, "spawn").catch(ignoringCodes("ENOENT", "EACCES"));
  if (started === undefined) return undefined;
  let log = "";
  child.stderr.on("data", (text: Buffer) => {
    if (log.length < logLengthMax) log += text.toString();
  });
  const closed = new Promise((resolve) => child.once("close", resolve));
  // The program closes its input once it has read enough, so a write error is expected. If the program received too
  // little input, the problem shows up in its output and log.
  const fed = pipeline(input, child.stdin).catch(handledElsewhere);
  try {
    await readOutput(child.stdout);
  } finally {
    child.kill("SIGKILL");
    // Also wait until the input has stopped, because the worker must not be reading the file when it sends its result.
    await Promise.all([closed, fed]);
  }
  return log;
}
