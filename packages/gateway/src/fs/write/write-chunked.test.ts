import { createHash } from "node:crypto";
import { concatBytes } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { storeFile } from "../../testing/calls.ts";
import { startSimulatedGateway, type SimulatedGateway } from "../../testing/simulated-gateway.ts";
import type { Caller } from "../caller.ts";
import type { RequestScope } from "../ports.ts";
import type { StoredFile } from "./file-commit.ts";
import { SegmentedSource } from "./segmented-source.ts";

/** A multiple of the chunk size. */
const segmentBytes = 3 * 65_536;
const content = Uint8Array.from({ length: 900_000 }, (_, at) => (at * 7919) >> 5);

async function* piecesOf(bytes: Uint8Array, pieceBytes = 30_000): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.subarray(at, at + pieceBytes);
}

describe("a file that is longer than a segment", () => {
  let simulated: SimulatedGateway;
  let caller: Caller;
  beforeAll(async () => {
    simulated = await startSimulatedGateway({ segmentBytes });
    ({ caller } = await simulated.signIn());
  });

  const write = async (
    source: AsyncIterable<Uint8Array>,
    scope: RequestScope = simulated.scope(),
    sha256?: Uint8Array,
  ): Promise<StoredFile> => {
    const file = { parentId: 0n, name: "x", conflict: ConflictPolicy.REPLACE, source, sha256 };
    try {
      return await simulated.settle(storeFile(simulated.gateway.files(caller, scope), file));
    } finally {
      // The internal upload in parts is deleted in the background.
      await simulated.world.runFor(10);
    }
  };
  /** Returns the file and upload commands that `work` causes. */
  const toldDuring = async (work: () => Promise<unknown>): Promise<readonly string[]> => {
    const before = simulated.commands.length;
    await work();
    return simulated.commands.slice(before).filter((name) => /Upload|File/.test(name));
  };

  test.each([4097, segmentBytes - 1, segmentBytes, segmentBytes + 1, 2 * segmentBytes, 777_777])(
    "%i bytes are stored unchanged",
    async (lengthBytes) => {
      const { gateway, settle, readAll, scope } = simulated;
      const bytes = content.subarray(0, lengthBytes);
      let stored: StoredFile | undefined;
      const told = await toldDuring(async () => (stored = await write(piecesOf(bytes))));
      const sha256 = new Uint8Array(createHash("sha256").update(bytes).digest());
      expect(stored).toMatchObject({ sizeBytes: lengthBytes, sha256 });
      const entryId = stored?.entryId ?? 0n;
      const file = await settle(gateway.files(caller, scope()).open({ id: entryId }));
      const read = await readAll(file.read({ offsetBytes: 0, lengthBytes }, scope()));
      expect(Buffer.compare(read, bytes)).toBe(0);
      const parts = Math.ceil(lengthBytes / segmentBytes);
      const asUpload = [
        "startUpload",
        ...Array.from({ length: parts }, () => "storeUploadPart"),
        "commitUpload",
        "abortUpload",
      ];
      expect(told).toEqual(parts === 1 ? ["commitFile"] : asUpload);
    },
  );

  test("is stored once, even if the request is repeated", async () => {
    const request = simulated.scope();
    const first = await write(piecesOf(content), request);
    expect(await write(piecesOf(content), request)).toEqual(first);
  });

  test("stores nothing if it is incomplete or does not match its checksum", async () => {
    async function* breaking(): AsyncGenerator<Uint8Array> {
      yield* piecesOf(content.subarray(0, 500_000));
      throw new Error("the connection broke");
    }
    const told = await toldDuring(async () => {
      await expect(write(breaking())).rejects.toThrow("the connection broke");
      await expect(write(piecesOf(content), undefined, new Uint8Array(32))).rejects.toMatchObject({
        kind: "checksumMismatch",
      });
    });
    expect(told.filter((name) => name.startsWith("commit"))).toEqual([]);
    expect(told.filter((name) => name === "abortUpload")).toHaveLength(2);
  });

  test("the next segment is read while the previous one is still being written, and a failure stops the reading", async () => {
    const { bytes, world, settle } = simulated;
    let letGo = (): void => undefined;
    const held = new Promise<void>((resolve) => (letGo = resolve));
    const { write: writeBytes } = bytes;
    let writeCount = 0;
    bytes.write = async (source, scope, options) => {
      const isFirst = writeCount++ === 0;
      const written = await writeBytes(source, scope, options);
      if (isFirst) await held;
      return written;
    };
    const file = { parentId: 0n, name: "y", conflict: ConflictPolicy.FAIL, source: piecesOf(content) };
    const storing = storeFile(simulated.gateway.files(caller, simulated.scope()), file);
    const told = await toldDuring(() => world.runFor(100));
    expect(writeCount).toBe(2);
    expect(told).toEqual(["startUpload", "storeUploadPart"]);
    letGo();
    expect((await settle(storing)).sizeBytes).toBe(content.length);

    bytes.write = async (source) => {
      for await (const piece of source) if (piece.length > 0) throw new Error("no node takes it");
      throw new Error("there was nothing to take");
    };
    let isReadToTheEnd = false;
    async function* watched(): AsyncGenerator<Uint8Array> {
      yield* piecesOf(content);
      isReadToTheEnd = true;
    }
    await expect(write(watched())).rejects.toThrow("no node takes it");
    expect(isReadToTheEnd).toBe(false);
    bytes.write = writeBytes;
  });
});

test("the segments add up to the original stream", async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 20 }),
      fc.integer({ min: 1, max: 50 }),
      async (pieces, size) => {
        async function* stream(): AsyncGenerator<Uint8Array> {
          yield* pieces;
        }
        const source = new SegmentedSource(stream(), size);
        const segments: Uint8Array[] = [];
        while (!source.isExhausted) {
          const read: Uint8Array[] = [];
          for await (const piece of source.next()) read.push(piece);
          segments.push(concatBytes(read));
        }
        const whole = concatBytes(pieces);
        expect(concatBytes(segments)).toEqual(whole);
        expect(segments).toHaveLength(Math.max(1, Math.ceil(whole.length / size)));
        expect(segments.slice(0, -1).every((segment) => segment.length === size)).toBe(true);
      },
    ),
  );
});
