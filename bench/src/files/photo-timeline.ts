import { setTimeout as delay } from "node:timers/promises";
import { assert, dayMs, must } from "@holdfast/base";
import { IndexState } from "@holdfast/proto/drive/v1/drive";
import { Role } from "@holdfast/proto/model/v1/model";
import { type EdgeClient, percentile, signIn, signInAsNewUser } from "@holdfast/tests-harness";
import sharp from "sharp";
import type { Measurement } from "../measurement.ts";
import { concurrently } from "./small-files.ts";

const smallCount = 1000;
const folderPhotos = 250;
const [firstYear, yearCount] = [2006, 20];
const rounds = { warmUp: 20, timed: 60 };

type Library = Awaited<ReturnType<typeof fill>>;

/** Compares the timelines of two accounts, with 1,000 and with `largeCount` photos. The goal is a ratio of 1.5. */
export async function measurePhotoTimeline(origin: string, largeCount: number): Promise<readonly Measurement[]> {
  const admin = await signIn(origin);
  const libraries = [await fill(admin, smallCount), await fill(admin, largeCount)];
  const cases: Record<string, (library: Library, round: number) => Promise<unknown>> = {
    "first page": ({ owner }) => fullPage(owner, {}),
    // In the first years, the small library has a full page only in the direction of newer photos.
    "jump to a year": ({ owner }, round) => {
      const position = round % yearCount;
      return fullPage(owner, { afterTimeMs: BigInt(Date.UTC(firstYear + position + 1, 0)), isAscending: position < 5 });
    },
    "list of years": ({ owner }) => owner.photos.listPhotoYears({}),
    "first page of the shared library": ({ partner }) => fullPage(partner, {}),
    "first page of one old shared folder": ({ friend }) => fullPage(friend, {}),
  };
  const measurements: Measurement[] = [];
  for (const [what, ask] of Object.entries(cases)) {
    const timesMs = libraries.map((): number[] => []);
    for (let round = 0; round < rounds.warmUp + rounds.timed; round++)
      for (const [at, library] of libraries.entries()) {
        const startedAtMs = performance.now();
        await ask(library, round);
        if (round >= rounds.warmUp) timesMs[at]?.push(performance.now() - startedAtMs);
      }
    const [smallMs = 0, largeMs = 0] = timesMs.map((times) => percentile(times, 0.5));
    const detail = `median ${largeMs.toFixed(1)} ms with ${largeCount} photos, ${smallMs.toFixed(1)} ms with ${smallCount}`;
    measurements.push({ what: `photos: ${what}`, value: largeMs / smallMs, unit: "x", detail });
  }
  return measurements;
}

async function fullPage({ photos }: EdgeClient, request: Parameters<typeof photos.listPhotos>[0]): Promise<void> {
  assert((await photos.listPhotos(request)).photos.length === 200, "both libraries return full pages");
}

/** Stores copies of one tiny GIF, which is never scanned for text, with dates in their names. Waits for the index. */
async function fill(admin: EdgeClient, count: number) {
  const startedAtMs = performance.now();
  const [owner, partner, friend] = [
    await signInAsNewUser(admin),
    await signInAsNewUser(admin),
    await signInAsNewUser(admin),
  ];
  const content = await sharp({ create: { width: 4, height: 3, channels: 3, background: "teal" } })
    .gif()
    .toBuffer();
  const makeFolder = async (name: string, parentId: bigint, viewer?: string) => {
    const { entryId } = must((await owner.drive.createFolder({ name, parentId })).entry, "it was created");
    if (viewer !== undefined) await owner.share.setShares({ entryId, granteeNames: [viewer], role: Role.VIEWER });
    return entryId;
  };
  const libraryId = await makeFolder("Library", 0n, partner.email);
  const fillFolder = async (folder: number) => {
    const parentId = await makeFolder(`Event ${folder}`, libraryId, folder === 0 ? friend.email : undefined);
    const files = Array.from({ length: folderPhotos }, (_, at) => {
      const atMs = Date.UTC(firstYear, 0) + ((folder * folderPhotos + at) / count) * yearCount * 365 * dayMs;
      return { parentId, name: `${new Date(atMs).toISOString().replaceAll(":", "")}.gif`, content };
    });
    while (files.length > 0) await owner.drive.putFiles({ files: files.splice(0, 50) });
  };
  await concurrently(Math.ceil(count / folderPhotos), fillFolder, 4);
  while ((await owner.photos.listPhotos({ limit: 1 })).indexState !== IndexState.COMPLETE) await delay(1000);
  console.log(`${count} photos were stored and indexed in ${Math.round((performance.now() - startedAtMs) / 1000)} s`);
  return { owner, partner, friend };
}
