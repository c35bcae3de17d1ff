import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { HoldfastError } from "@holdfast/base";
import { expect, test, vi } from "vitest";
import { sendRange, type Content } from "./answer-content.ts";
import type { Exchange } from "./exchange.ts";

const endless: Content = {
  sizeBytes: 2 ** 40,
  async *read() {
    for (;;) yield await nextTurn(Uint8Array.of(1));
  },
};

test.each(["unauthenticated", "invalidArgument", "passwordNeeded", "internal"] as const)(
  "a running download continues while the masters are offline, but ends if authentication fails with %s",
  async (kind) => {
    const refusal = new HoldfastError(kind, "It has ended.");
    const checkCallerAgain = vi.fn<Exchange["checkCallerAgain"]>();
    checkCallerAgain.mockRejectedValueOnce(new HoldfastError("unavailable", "No leader.")).mockRejectedValue(refusal);
    let thrown: unknown;
    await using server = createServer((_request, response) => {
      const scope = { requestId: "test", signal: new AbortController().signal };
      const exchange = { response, scope, checkCallerAgain } as Partial<Exchange> as Exchange;
      void sendRange(exchange, endless, { offsetBytes: 0, lengthBytes: endless.sizeBytes })
        .catch((error: unknown) => (thrown = error))
        .then(() => response.end());
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    await (await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)).text();
    expect(thrown).toBe(refusal);
  },
);
