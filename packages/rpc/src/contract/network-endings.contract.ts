import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  GetNodeStatusRequestSchema,
  ReadChunkResponseSchema,
  StatChunkResponseSchema,
} from "@holdfast/proto/chunk/v1/chunk";
import { expect, test } from "vitest";
import { failure, networkUnderTest, read, served, stat, type NetworkHarness } from "./network-harness.ts";

/** Tests how calls end on both sides: cancelled, timed out, server stopped or restarted. */
export function networkEndingsContract(start: () => Promise<NetworkHarness>): void {
  const { harness, listen, closeListener, control, data } = networkUnderTest(start);

  test("cancelling a call aborts the handler", async () => {
    let isAborted = false;
    let isStarted = false;
    const address = await listen(
      served(
        {},
        {
          statChunk: (_request, context) =>
            new Promise((_resolve, reject) => {
              isStarted = true;
              context.signal.addEventListener("abort", () => {
                isAborted = true;
                reject(new HoldfastError("cancelled", "seen"));
              });
            }),
        },
      ),
    );
    const controller = new AbortController();
    const call = failure(control(address).statChunk(stat, { signal: controller.signal }));
    await harness().eventually(() => isStarted);
    controller.abort();
    expect((await harness().settle(call)).kind).toBe("cancelled");
    await harness().eventually(() => isAborted);
  });

  test("a call that was cancelled before it began never reaches the handler", async () => {
    let isStarted = false;
    const address = await listen(
      served(
        {},
        {
          statChunk: async () => {
            isStarted = true;
            return create(StatChunkResponseSchema, {});
          },
        },
      ),
    );
    const error = await failure(harness().settle(control(address).statChunk(stat, { signal: AbortSignal.abort() })));
    expect(error.kind).toBe("cancelled");
    await harness().settle(control(address).getNodeStatus(create(GetNodeStatusRequestSchema)));
    expect(isStarted).toBe(false);
  });

  test("leaving a stream of answers early aborts the handler", async () => {
    let isAborted = false;
    const address = await listen(
      served({
        async *readChunk(_request, context) {
          context.signal.addEventListener("abort", () => {
            isAborted = true;
          });
          for (;;) yield create(ReadChunkResponseSchema, { data: new Uint8Array(1024) });
        },
      }),
    );
    const run = async (): Promise<void> => {
      for await (const frame of data(address).readChunk(read(1))) if (frame.data.length > 0) break;
    };
    await harness().settle(run());
    await harness().eventually(() => isAborted);
  });

  test("a deadline ends the call on both sides", async () => {
    let isAborted = false;
    let isStarted = false;
    const address = await listen(
      served(
        {},
        {
          statChunk: (_request, context) =>
            new Promise((_resolve, reject) => {
              isStarted ||= !context.signal.aborted;
              context.signal.addEventListener("abort", () => {
                isAborted = true;
                reject(new HoldfastError("cancelled", "seen"));
              });
            }),
        },
      ),
    );
    // Connecting must not use up the time.
    await harness().settle(control(address).getNodeStatus(create(GetNodeStatusRequestSchema)));
    // On a busy machine, the deadline can pass before the call has reached the handler. The next call gets more time.
    for (let timeoutMs = 100; !isStarted; timeoutMs *= 2)
      expect((await failure(harness().settle(control(address).statChunk(stat, { timeoutMs })))).kind).toBe("deadline");
    await harness().eventually(() => isAborted);
  });

  test("a call fails with unavailable if no server is listening", async () => {
    const address = await listen(served());
    await closeListener();
    expect((await failure(harness().settle(control(address).statChunk(stat, { timeoutMs: 5000 })))).kind).toBe(
      "unavailable",
    );
  });

  test("listening on a port that is in use fails with precondition", async () => {
    const address = await listen(served());
    expect((await failure(harness().settle(harness().server.listen(address, served())))).kind).toBe("precondition");
  });

  test("a server that closes ends its calls with unavailable and aborts their handlers", async () => {
    let isAborted = false;
    let isStarted = false;
    const address = await listen(
      served(
        {},
        {
          statChunk: (_request, context) =>
            new Promise((_resolve, reject) => {
              isStarted = true;
              context.signal.addEventListener("abort", () => {
                isAborted = true;
                reject(new HoldfastError("cancelled", "seen"));
              });
            }),
        },
      ),
    );
    const call = failure(control(address).statChunk(stat));
    await harness().eventually(() => isStarted);
    await closeListener(0);
    expect((await harness().settle(call)).kind).toBe("unavailable");
    expect(isAborted).toBe(true);
  });

  test("calls work again after the server has restarted", async () => {
    const address = await listen(served());
    const client = control(address);
    await harness().settle(client.statChunk(stat));
    await closeListener();
    expect((await failure(harness().settle(client.statChunk(stat, { timeoutMs: 5000 })))).kind).toBe("unavailable");
    await listen(served(), address);
    const again = async (): Promise<number> => {
      for (;;) {
        try {
          return (await client.statChunk(stat, { timeoutMs: 5000 })).lengthBytes;
        } catch (error) {
          expect((error as HoldfastError).kind).toBe("unavailable");
        }
      }
    };
    expect(await harness().settle(again())).toBe(7);
  });
}
