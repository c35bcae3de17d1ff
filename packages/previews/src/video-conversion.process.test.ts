import { execFileSync, spawnSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { HoldfastError, linkClient } from "@holdfast/base";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { readMatroskaKeyFrames } from "./core/matroska.ts";
import { segmentCountOf } from "./core/video-plan.ts";
import { fileInMemory, runPlan } from "./decoders/source-file.ts";
import { parseVideoPlan, type Wanted } from "./jobs.ts";
import { quadrants } from "./testing/quadrants.ts";
import { sourceOf } from "./testing/source-of.ts";
import { openThumbnailsForTest, type ThumbnailsForTest } from "./testing/thumbnails-for-test.ts";
import type { ThumbnailSource } from "./thumbnails.ts";

/** Each entry has a file name, ffmpeg's options, and the tracks that must be copied. */
const videos: readonly (readonly [string, string, string])[] = [
  ["phone.mov", "-c:v libx265 -preset ultrafast -x265-params log-level=none:keyint=30 -c:a aac", "audio"],
  ["camcorder.m2ts", "-c:v libx264 -flags +ildct+ilme -g 70 -sc_threshold 0 -c:a ac3", ""],
  ["film.mkv", "-c:v libx264 -g 115 -sc_threshold 0 -c:a ac3", "video"],
];
const moreVideos: typeof videos = [
  ["camera.avi", "-c:v mjpeg -q:v 2 -c:a pcm_s16le -ar 22050", ""],
  ["xvid.mkv", "-c:v mpeg4 -q:v 2 -c:a aac", "audio"],
  ["xvid.avi", "-c:v mpeg4 -bf 2 -q:v 2 -c:a libmp3lame", ""],
  ["dvd.vob", "-c:v mpeg2video -bf 2 -b:v 2M -minrate 2M -maxrate 2M -bufsize 500k -c:a ac3", ""],
  ["recording.ts", "-c:v libx264 -g 60 -sc_threshold 0 -c:a aac -output_ts_offset 5000", "video,audio"],
];

const ffmpeg = (options: string, input?: Uint8Array): Buffer =>
  execFileSync("ffmpeg", `-v error ${options}`.split(" "), { maxBuffer: 1e8, ...(input && { input }) });

describe.runIf(spawnSync("ffmpeg", ["-version"]).status === 0)("converting videos with ffmpeg", () => {
  let thumbnails: ThumbnailsForTest;
  beforeAll(async () => {
    thumbnails = await openThumbnailsForTest();
  });
  afterAll(async () => thumbnails.stop());

  /** Records 11 seconds of a tone, with a picture whose brightness counts the frames. */
  async function record(name: string, options: string): Promise<ThumbnailSource> {
    const file = path.join(thumbnails.directory, name);
    const picture = "color=s=2x2:r=25,geq=lum=30+16*mod(N\\,12):cb=128:cr=128,scale=64:64";
    ffmpeg(`-f lavfi -i ${picture} -f lavfi -i sine=100:r=48000 -t 11 ${options} ${file}`);
    return sourceOf(name, await readFile(file));
  }

  async function get(source: ThumbnailSource, wanted: Wanted): Promise<Uint8Array> {
    const outcome = await thumbnails.ask(source, wanted);
    if (outcome.kind !== "made") throw new Error(JSON.stringify(outcome));
    return outcome.bytes;
  }

  test.each(inject("isSoak") ? [...videos, ...moreVideos] : videos)(
    "the segments of %s fit together without a lost frame or a click",
    async (name, options, copied) => {
      const source = await record(name, options);
      const plan = parseVideoPlan(await get(source, "video"));
      expect((["video", "audio"] as const).filter((track) => plan[track]?.isCopied).join()).toBe(copied);
      expect(segmentCountOf(plan)).toBe(3);
      const joined = Buffer.concat(await Promise.all([0, 1, 2].map((number) => get(source, `segment-${number}`))));
      expect(await thumbnails.ask(source, "segment-3")).toEqual({ kind: "none" });

      const pixels = ffmpeg("-i - -vf extractplanes=y,crop=1:1 -f rawvideo -", joined);
      const counts = Array.from(pixels.subarray(3, 272), (brightness) => Math.round((brightness - 30) / 16));
      expect(counts.join()).toBe(Array.from({ length: 269 }, (_, at) => ((counts[0] ?? 0) + at) % 12).join());
      // The tone repeats every 480 samples, and its amplitude is about 4,000.
      const sound = new Int16Array(Uint8Array.from(ffmpeg("-i - -ac 1 -f s16le -", joined)).buffer);
      const isClick = (sample: number, at: number) => at > 9600 && Math.abs(sample - (sound[at - 480] ?? 0)) > 1000;
      expect(sound.subarray(0, 10.5 * 48_000).findIndex(isClick)).toBe(-1);
      expect(sound.length / 48_000).toBeCloseTo(11, 0);
      expect(Math.max(...sound.subarray(480_000, 480_480))).toBeGreaterThan(2000);
    },
  );

  test("a failed read is not cached, and twenty videos of a visitor do not delay another user's thumbnail", async () => {
    const source = await record("small.avi", "-c:v mpeg4 -an");
    let readCount = 0;
    const read: ThumbnailSource["read"] = (range, signal) => {
      if (readCount++ > 0) throw new HoldfastError("unavailable", "The nodes are offline.");
      return source.read(range, signal);
    };
    await get(source, "video");
    await expect(thumbnails.ask({ ...source, read }, "segment-1")).rejects.toMatchObject({ kind: "unavailable" });
    await get(source, "segment-1");

    // The visitor's jobs cannot end before the thumbnail has been made.
    const [started, made] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const stalled: ThumbnailSource["read"] = async function* (range, signal) {
      started.resolve();
      await made.promise;
      yield* source.read(range, signal);
    };
    const leave = new AbortController();
    const opened = Array.from({ length: 20 }, (_, at) => {
      const video = { ...source, contentKey: `00${at}`, client: linkClient(1, 1, `10.0.0.${at}`), read: stalled };
      return thumbnails.get(video, "segment-0", leave.signal);
    });
    await started.promise;
    await get({ ...sourceOf("photo.png", await quadrants(16, 16).png().toBuffer()), owner: "2" }, "small");
    leave.abort();
    made.resolve();
    await Promise.allSettled(opened);
  });

  test("the key frames of a Matroska file are found in its index", async () => {
    await record("indexed.mkv", "-c:v libx264 -g 115 -sc_threshold 0 -an");
    const file = fileInMemory("indexed.mkv", await readFile(path.join(thumbnails.directory, "indexed.mkv")));
    expect(await runPlan(file, readMatroskaKeyFrames(file.head, 1))).toEqual([0, 4.6, 9.2]);
  });

  test("the last frame stays visible if the sound is longer than the picture", async () => {
    const last = await get(await record("short.mov", "-vf trim=end=2 -c:v mpeg4"), "segment-2");
    expect(ffmpeg("-i - -vf extractplanes=y,crop=1:1 -f rawvideo -", last)).toHaveLength(75);
  });

  test("silence is added if the sound is shorter than the picture", async () => {
    const last = await get(await record("short.mkv", "-af atrim=end=2 -c:v mpeg4 -c:a aac"), "segment-2");
    expect(ffmpeg("-i - -ac 1 -f s8 -", last).length / 48_000).toBeCloseTo(3, 0);
  });

  test("a format that refers to other files is refused", async () => {
    const list = sourceOf("list.avi", Buffer.from("ffconcat version 1.0\nfile first.avi\n"));
    expect(await thumbnails.ask(list, "video")).toMatchObject({ detail: expect.stringMatching(/Invalid argument/) });
  });
});
