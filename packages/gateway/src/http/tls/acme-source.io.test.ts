import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { dayMs } from "@holdfast/base";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { createNodeClock, createNodeTimers } from "@holdfast/runtime/node";
import { expect, test } from "vitest";
import { certificateFor } from "../../testing/self-signed.ts";
import { createAcmeSource } from "./acme-source.ts";

test("a copy of the cluster orders a certificate only when its own is about to expire", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-acme-"));
  const { key, cert: certificate } = await certificateFor("localhost", 90);
  const options = { url: "https://localhost:1/", hosts: ["localhost"], directory: folder.path, challenges: new Map() };
  const ports = {
    logger: silentLogger,
    metrics: createMetrics(),
    timers: createNodeTimers(),
    isCopy: async () => true,
  };
  const renewAfter = (days: number) => {
    const clock = { ...createNodeClock(), wallMs: () => Date.now() + days * dayMs };
    return createAcmeSource(options, { ...ports, clock }).next({ key, certificate });
  };
  expect(await renewAfter(80)).toEqual({ key, certificate });
  await expect(renewAfter(88)).rejects.toThrow("Could not obtain a certificate");
});
