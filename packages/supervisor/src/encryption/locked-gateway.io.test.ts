import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { freePort } from "../../../../tests/harness/src/free-port.ts";
import { answerWhileLocked } from "./locked-gateway.ts";

test("a locked HTTPS gateway answers health checks, and shows no certificate to browsers", async () => {
  const address = `127.0.0.1:${await freePort()}`;
  await using _server = await answerWhileLocked(address, { usesHttps: true }, () => "Locked.");
  const ask = async (servername: string) => {
    const request = get(`https://${address}/readyz`, { servername, rejectUnauthorized: false });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return [response.statusCode, await text(response)];
  };
  expect(await ask("")).toEqual([503, "Locked.\n"]);
  await expect(ask("files.example.org")).rejects.toMatchObject({ code: "ECONNRESET" });
});
