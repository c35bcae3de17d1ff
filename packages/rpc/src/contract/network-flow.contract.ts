import { create } from "@bufbuild/protobuf";
import {
  ReadChunkResponseSchema,
  WriteChunkResponseSchema,
  type WriteChunkRequest,
} from "@holdfast/proto/chunk/v1/chunk";
import { expect, test } from "vitest";
import {
  collect,
  dataFrame,
  failure,
  networkUnderTest,
  read,
  served,
  stat,
  type NetworkHarness,
} from "./network-harness.ts";

const frameBytes = 256 * 1024;
const frame = new Uint8Array(frameBytes);
/** Enough frames to exceed the 48 MiB that may be in flight. */
const frameCount = 200;

/** Tests back-pressure and size limits. */
export function networkFlowContract(start: () => Promise<NetworkHarness>): void {
  const { harness, listen, control, data } = networkUnderTest(start);

  test("a fast writer waits for a slow reader", async () => {
    let release: () => void = () => undefined;
    const gate = new Promise<void>((resolve) => {
      release = resolve;
    });
    const address = await listen(
      served({
        async *writeChunk(requests) {
          await gate;
          let bytes = 0;
          for await (const request of requests) if (request.frame.case === "data") bytes += request.frame.value.length;
          yield create(WriteChunkResponseSchema, { nodeId: bytes });
        },
      }),
    );
    let made = 0;
    async function* requests(): AsyncGenerator<WriteChunkRequest> {
      for (; made < frameCount; made++) yield dataFrame(frame);
    }
    const call = collect(data(address).writeChunk(requests()));
    await harness().eventually(() => made > 2);
    // Wait until the server accepts no more data; only a small part may have been sent.
    let before = -1;
    while (before !== made) {
      before = made;
      await harness().settle(control(address).statChunk(stat));
      await harness().settle(control(address).statChunk(stat));
    }
    expect(made * frameBytes).toBeLessThan(48 * 1024 * 1024);
    release();
    expect((await harness().settle(call))[0]?.nodeId).toBe(frameBytes * frameCount);
  });

  test("a fast handler waits for a slow caller", async () => {
    let made = 0;
    const address = await listen(
      served({
        async *readChunk() {
          for (; made < frameCount; made++) yield create(ReadChunkResponseSchema, { data: frame });
        },
      }),
    );
    const answers = data(address).readChunk(read(1))[Symbol.asyncIterator]();
    await harness().settle(answers.next());
    let before = -1;
    while (before !== made) {
      before = made;
      await harness().settle(control(address).statChunk(stat));
      await harness().settle(control(address).statChunk(stat));
    }
    expect(made * frameBytes).toBeLessThan(48 * 1024 * 1024);
    let count = 1;
    while ((await harness().settle(answers.next())).done !== true) count++;
    expect(count).toBe(frameCount);
  });

  test("a request or response that exceeds the size limit is refused with tooLarge", async () => {
    const tooLarge = new Uint8Array(16 * 1024 * 1024 + 1);
    const address = await listen(
      served({
        async *readChunk() {
          yield create(ReadChunkResponseSchema, { data: tooLarge });
        },
      }),
    );
    async function* one(): AsyncGenerator<WriteChunkRequest> {
      yield dataFrame(tooLarge);
    }
    expect((await failure(harness().settle(collect(data(address).writeChunk(one()))))).kind).toBe("tooLarge");
    expect((await failure(harness().settle(collect(data(address).readChunk(read(1)))))).kind).toBe("tooLarge");
  });
}
