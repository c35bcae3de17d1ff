/** Tests how many requests and bytes `get` and `put` need, and that they still work if a shortcut fails. */
import { randomBytes } from "node:crypto";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { startHttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../command.ts";
import { startCountingProxy } from "../testing/counting-proxy.ts";
import { recordedContext } from "../testing/recorded-context.ts";
import { get } from "./get.ts";

const chunkSizeBytes = 512 * 1024;
const cluster = await startHttpGateway({ chunkSizeBytes, gateway: { partSizeBytes: 2 * chunkSizeBytes } });
const proxy = await startCountingProxy(cluster.origin);
const directory = await mkdtemp(path.join(tmpdir(), "holdfast-traffic-"));
vi.stubEnv("HOLDFAST_SERVER", proxy.origin);
vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
vi.stubEnv("XDG_CONFIG_HOME", directory);
afterEach(() => void (proxy.intercept = () => undefined));
afterAll(async () => {
  vi.unstubAllEnvs();
  proxy.stop();
  await cluster.stop();
  await rm(directory, { recursive: true });
});

const run = (command: Command, ...words: string[]) => proxy.measure(async () => command.run(words, recordedContext()));
const countOf = (paths: readonly string[], pattern: RegExp) => paths.filter((one) => pattern.test(one)).length;
/** Responds as version 0.2.0 does to the methods and routes that it lacks. */
const asOldGateway = (url: string) => (/GetFiles$/.test(url) ? 404 : undefined);

test.each([
  ["in batches", () => undefined, 1],
  ["separately from version 0.2.0", asOldGateway, 151],
])("get -r reads small files %s", async (name, intercept, separateCount) => {
  const { entryId } = await cluster.gateway.files(cluster.caller, cluster.scope()).mkdir({ parent: { id: 0n }, name });
  const contents = [...Array.from({ length: 151 }, (_none, number) => randomBytes(number * 99)), randomBytes(200_000)];
  await Promise.all(contents.map((bytes, number) => cluster.put(String(number), bytes, { parent: String(entryId) })));
  proxy.intercept = intercept;
  const { paths } = await run(get, "-r", `/${name}`, directory);
  expect(countOf(paths, /\/content/)).toBe(separateCount);
  expect(countOf(paths, /GetFiles$/)).toBeLessThan(30);
  for (const [number, bytes] of contents.entries())
    expect(bytes.equals(await readFile(path.join(directory, name, String(number))))).toBe(true);
});
