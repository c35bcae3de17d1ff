import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";

let edge: HttpGateway;
let folder: string;
beforeAll(async () => {
  edge = await startHttpGateway();
  folder = await mkdtemp(path.join(tmpdir(), "holdfast-zip-"));
});
afterAll(async () => {
  await edge.stop();
  await rm(folder, { recursive: true });
});

interface Made {
  readonly address: string;
  readonly sizeBytes: number;
  readonly name: string;
}

function post(body: unknown): Promise<Response> {
  return fetch(`${edge.origin}/api/v1/archives`, { method: "POST", headers: edge.bearer, body: JSON.stringify(body) });
}

async function makeFolder(name: string, parentId: bigint): Promise<bigint> {
  return (await edge.gateway.files(edge.caller, edge.scope()).mkdir({ parent: { id: parentId }, name })).entryId;
}

const files = new Map([
  ["trip/größe.txt", Buffer.from("Grüße\n")],
  ["trip/empty.bin", Buffer.alloc(0)],
  ["trip/photos/large.jpg", randomBytes(700_000)],
  ["trip/photos/日本 (1).txt", randomBytes(5000)],
]);

/** Uploads the folder "trip" with some files and an empty folder. */
async function makeTrip(): Promise<bigint> {
  const trip = await makeFolder("trip", 0n);
  const photos = await makeFolder("photos", trip);
  await makeFolder("nothing", trip);
  for (const [name, bytes] of files) {
    const parent = name.includes("/photos/") ? photos : trip;
    const stored = await edge.put(path.basename(name), bytes, { parent: String(parent) });
    expect(stored.status).toBe(201);
  }
  return trip;
}

describe("a folder as one zip", () => {
  let trip: bigint;
  let zip: Buffer;
  let made: Made;
  beforeAll(async () => {
    trip = await makeTrip();
    made = (await (await post({ entryIds: [String(trip)] })).json()) as Made;
    const response = await fetch(edge.origin + made.address, { headers: edge.bearer });
    zip = Buffer.from(await response.arrayBuffer());
    expect(response.headers.get("content-disposition")).toContain('filename="trip.zip"');
    await writeFile(path.join(folder, "trip.zip"), zip);
  });

  test("has the stated length, and any range can be downloaded again", async () => {
    expect(zip.length).toBe(made.sizeBytes);
    for (const from of [0, 1, 40, 5000, 400_000, zip.length - 100]) {
      const headers = { ...edge.bearer, Range: `bytes=${from}-${from + 99}` };
      const part = await fetch(edge.origin + made.address, { headers });
      expect([part.status, part.headers.get("content-range")]).toEqual([
        206,
        `bytes ${from}-${from + 99}/${zip.length}`,
      ]);
      expect(Buffer.from(await part.arrayBuffer()).equals(zip.subarray(from, from + 100))).toBe(true);
    }
  });

  const source = path.join(import.meta.dirname, "../../http/testing/zip-readers");
  const file = (): string => path.join(folder, "trip.zip");
  const python = "import sys, zipfile; zipfile.ZipFile(sys.argv[1]).extractall(sys.argv[2])";
  const readers: readonly (readonly [
    program: string,
    words: (target: string) => readonly string[],
    isPiped: boolean,
  ])[] = [
    ["unzip", (target) => ["-q", file(), "-d", target], false],
    ["7zz", (target) => ["x", "-y", `-o${target}`, file()], false],
    ["bsdtar", (target) => ["-x", "-f", "-", "-C", target], true],
    ["python3", (target) => ["-c", python, file(), target], false],
    ["java", (target) => [path.join(source, "Unpack.java"), target], true],
    ["go", (target) => ["run", path.join(source, "unpack.go"), file(), target], false],
  ];
  // The Java and Go readers must be compiled first, so they run only in a soak. Java and bsdtar read the zip as a
  // stream, and the others read its central directory.
  for (const [program, words, isPiped] of inject("isSoak") ? readers : readers.slice(0, -2)) {
    const isThere = spawnSync(program, [program === "go" ? "version" : "--help"]).error === undefined;
    if (!isThere) console.log(`skipped: unpacking a zip with another program (needs ${program})`);
    test.skipIf(!isThere)(
      `is unpacked by ${program}${isThere ? "" : " (not installed)"}`,
      { timeout: 120_000 },
      async () => {
        const target = path.join(folder, program);
        await mkdir(target);
        // Without a UTF-8 locale, bsdtar skips non-ASCII names.
        const env = { ...process.env, LC_ALL: "C.UTF-8" };
        const { status, stderr } = spawnSync(program, words(target), { ...(isPiped ? { input: zip } : {}), env });
        expect(`${status} ${stderr.toString()}`).toBe("0 ");
        for (const [name, bytes] of files) expect((await readFile(path.join(target, name))).equals(bytes)).toBe(true);
        expect(await readdir(path.join(target, "trip/nothing"))).toEqual([]);
      },
    );
  }

  test("contains the files as they were when it was created, even if they were changed since", async () => {
    const parent = String(trip);
    expect((await edge.put("größe.txt", Buffer.from("other"), { parent, conflict: "replace" })).status).toBe(201);
    const again = await fetch(edge.origin + made.address, { headers: edge.bearer });
    expect(Buffer.from(await again.arrayBuffer()).equals(zip)).toBe(true);
    const fresh = (await (await post({ entryIds: [parent] })).json()) as Made;
    const head = await fetch(edge.origin + fresh.address, { method: "HEAD", headers: edge.bearer });
    expect(head.headers.get("etag")).not.toBe(again.headers.get("etag"));
  });

  test("can be resumed with identical bytes at a gateway that started later", async () => {
    const headers = { ...edge.bearer, Range: "bytes=100-" };
    const rest = await fetch((await edge.serveSecond()) + made.address, { headers });
    expect(rest.status).toBe(206);
    expect(Buffer.from(await rest.arrayBuffer()).equals(zip.subarray(100))).toBe(true);
  });

  test("ends with an incomplete body if a file cannot be read any more", async () => {
    const entryIds = [await edge.store("a.bin", randomBytes(300_000)), await edge.store("b.bin", randomBytes(300_000))];
    const { address } = (await (await post({ entryIds })).json()) as Made;
    await edge.damage(entryIds[1] ?? "", -1);
    const response = await fetch(edge.origin + address, { headers: edge.bearer });
    expect(response.status).toBe(200);
    await expect(response.arrayBuffer()).rejects.toThrow("terminated");
  });
});

test.each([
  ["no list", {}, 400],
  ["an empty list", { entryIds: [] }, 400],
  ["a number", { entryIds: [1] }, 400],
  ["no JSON", undefined, 400],
  ["what is not there", { entryIds: ["999999"] }, 404],
])("%s is refused with an explanation", async (_what, body, status) => {
  const response = await post(body);
  expect([response.status, ((await response.json()) as { message: string }).message.length > 20]).toEqual([
    status,
    true,
  ]);
});

test("another user's zip or an unknown zip is not found", async () => {
  const response = await fetch(`${edge.origin}/api/v1/archives/${"0".repeat(32)}/a.zip`, { headers: edge.bearer });
  expect(response.status).toBe(404);
  expect((await fetch(`${edge.origin}/api/v1/archives/${"0".repeat(32)}/a.zip`)).status).toBe(401);
});
