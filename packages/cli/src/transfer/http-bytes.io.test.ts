import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it } from "vitest";
import { readAll, sendBytes } from "./http-bytes.ts";

it("reports a response that is cut off as unavailable, so that the request is retried", async () => {
  await using server = createServer((_request, response) => response.writeHead(200).write("{"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const profile = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, token: "" };
  const response = await sendBytes(profile, { method: "PUT", path: "/" });

  server.closeAllConnections();

  await expect(readAll(response)).rejects.toMatchObject({ kind: "unavailable" });
});
