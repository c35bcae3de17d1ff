import { once } from "node:events";
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { freePort } from "../../../tests/harness/src/free-port.ts";
import { chooseS3Port, requirePort } from "./ports.ts";

test("an S3 port that is in use is an error only if it was requested explicitly", async () => {
  const s3Port = await freePort();
  const other = createServer().listen(s3Port, "127.0.0.1");
  await once(other, "listening");
  const settings = { s3Port, port: 8080, httpPort: 0, host: "127.0.0.1" };
  expect(await chooseS3Port(settings, false)).toBe(0);
  await expect(chooseS3Port(settings, true)).rejects.toThrow("another application is listening on it");
  await once(other.close(), "close");
  expect(await chooseS3Port(settings, false)).toBe(s3Port);
  expect(await chooseS3Port({ ...settings, port: s3Port }, false)).toBe(0);
  await expect(chooseS3Port({ ...settings, port: s3Port }, true)).rejects.toThrow("S3 needs its own port");
});

test("a host that belongs to another machine is not reported as a problem with the port", async () => {
  await expect(requirePort(8080, "203.0.113.7")).rejects.toThrow("Set --host to");
});
