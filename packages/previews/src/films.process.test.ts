import { execFileSync, spawnSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { quadrantColours, quadrants, seen } from "./testing/quadrants.ts";
import { sourceOf } from "./testing/source-of.ts";
import { openThumbnailsForTest, type ThumbnailsForTest } from "./testing/thumbnails-for-test.ts";

const toHdr = (transfer: string): string =>
  `-vf format=gbrp,zscale=tin=iec61966-2-1:pin=bt709:min=gbr:rin=pc:t=${transfer}:p=bt2020:m=bt2020nc:r=tv:npl=203,format=yuv420p10le`;

/**
 * Each entry has a file name, the ffmpeg options for two seconds of the test image, and the expected thumbnail size.
 */
const films: readonly (readonly [string, string, string])[] = [
  ["wide.mp4", "-aspect 2:1 -preset ultrafast", "240x120"],
  ["hlg.mov", `${toHdr("arib-std-b67")} -preset ultrafast`, "160x120"],
  ["fade.avi", "-vf fade=in:st=0.2:d=0.5 -q:v 2", "160x120"],
  ["one frame.mp4", "-frames:v 1 -preset ultrafast", "160x120"],
  // This is not a video, but ffmpeg is the only tool here that writes JPEG 2000.
  ["scan.jp2", "-frames:v 1 -c:v jpeg2000", "160x120"],
  // This file's index is at the end, and ffmpeg cannot seek backwards in a pipe. mediabunny does not support the codec.
  ["old.mov", "-c:v rawvideo -pix_fmt rgb24", "160x120"],
];
const moreFilms: typeof films = [
  ["pq.mkv", `${toHdr("smpte2084")} -c:v ffv1`, "160x120"],
  ["from white.mp4", "-vf fade=in:st=0.2:d=0.5:c=white", "160x120"],
  // MPEG-1 supports only 14 pixel aspect ratios. The nearest to 3:2 is 49:33.
  ["wide.mpg", "-aspect 2:1 -r 25 -q:v 2", "238x120"],
  ["free.ogv", "-q:v 8", "160x120"],
  ["bare.h264", "-pix_fmt yuv420p", "160x120"],
];

const hasFfmpeg = spawnSync("ffmpeg", ["-version"]).status === 0;
if (!hasFfmpeg) console.log("skipped: previews and conversions of videos (needs ffmpeg)");

describe.runIf(hasFfmpeg)("with ffmpeg", () => {
  let thumbnails: ThumbnailsForTest;
  beforeAll(async () => {
    thumbnails = await openThumbnailsForTest();
  });
  afterAll(async () => thumbnails.stop());

  async function film(name: string, options: string): Promise<Buffer> {
    const file = path.join(thumbnails.directory, name);
    const still = "-v error -f lavfi -i anullsrc -r 10 -loop 1 -i".split(" ");
    const picture = path.join(thumbnails.directory, "still.png");
    await quadrants(160, 120).png().toFile(picture);
    execFileSync("ffmpeg", [...still, picture, "-t", "2", ...options.split(" "), file]);
    return readFile(file);
  }

  async function ask(name: string, bytes: Uint8Array, wanted: "small" | "tags" = "small"): Promise<unknown> {
    const outcome = await thumbnails.ask(sourceOf(name, bytes), wanted);
    if (outcome.kind !== "made") return outcome;
    return wanted === "tags" ? JSON.parse(Buffer.from(outcome.bytes).toString()) : seen(outcome.bytes);
  }

  test.each(inject("isSoak") ? [...films, ...moreFilms] : films)("%s", async (name, options, size) => {
    expect(await ask(name, await film(name, `-an ${options}`))).toMatchObject({ size, colours: quadrantColours });
  });

  test("a camera's transport stream has a thumbnail, a duration and its codecs", async () => {
    const bytes = await film("camera", "-c:v libx264 -preset ultrafast -c:a ac3 -mpegts_m2ts_mode 1 -f mpegts");
    expect(await ask("camera", bytes)).toMatchObject({ colours: quadrantColours });
    const durationMs = expect.closeTo(2000, -2.5);
    expect(await ask("camera", bytes, "tags")).toMatchObject({ videoCodec: "avc", audioCodec: "ac3", durationMs });
  });

  test("a phone's video is upright, and has its date", async () => {
    const options = "-an -vf transpose=cclock -preset ultrafast -metadata creation_time=2019-07-14T10:00:00Z";
    const bytes = await film("phone.mp4", options);
    // The track's matrix specifies a quarter turn clockwise.
    for (const [index, value] of [0, 0x10000, 0, -0x10000, 0].entries())
      bytes.writeInt32BE(value, bytes.indexOf("tkhd") + 44 + index * 4);
    expect(await ask("phone.mp4", bytes)).toMatchObject({ size: "160x120", colours: quadrantColours });
    expect(await ask("phone.mp4", bytes, "tags")).toMatchObject({ widthPx: 160, takenAtMs: 1563098400000 });
  });

  test("locked, unknown and damaged videos differ", async () => {
    const key = "00".repeat(16);
    const encryption = `-encryption_scheme cenc-aes-ctr -encryption_key ${key} -encryption_kid ${key}`;
    const locked = await film("locked.mp4", `-an -c:v mpeg4 ${encryption}`);
    expect(await ask("locked.mp4", locked)).toMatchObject({ reason: "locked" });
    expect(await ask("cut.mp4", locked.subarray(0, 1000))).toMatchObject({ reason: "damaged" });
    expect(await ask("new.mkv", new Uint8Array(1000))).toMatchObject({ reason: "unknown" });
  });
});
