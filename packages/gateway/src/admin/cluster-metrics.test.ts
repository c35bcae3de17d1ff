import { create } from "@bufbuild/protobuf";
import { GetStorageResponseSchema } from "@holdfast/proto/fleet/v1/fleet";
import { GetOverviewResponseSchema } from "@holdfast/proto/machines/v1/machines";
import { expect, it } from "vitest";
import type { Encryptor } from "../auth/secrets/encryptor.ts";
import type { Masters } from "../fs/ports.ts";
import { createClusterMetrics } from "./cluster-metrics.ts";

it("calls a machine neither up nor down before it has reported to a new leader", async () => {
  const machines = ["live", "away", "unknown"].map((liveness) => ({ name: liveness, liveness }));
  const overview: Masters["overview"] = {
    getOverview: async () => create(GetOverviewResponseSchema, { status: {}, machines }),
  };
  const mac: Encryptor["mac"] = async () => Uint8Array.of(1);
  const offsite = { getOffsiteState: async () => ({}) };
  const fleet = { getStorage: async () => create(GetStorageResponseSchema) };
  const queries = { listWebhookDestinations: async () => ({ destinations: [] }) };
  const metrics = createClusterMetrics(
    { overview, offsite, fleet, queries } as unknown as Masters,
    { mac } as Encryptor,
  );
  const text = await metrics.render("hfm_01", { requestId: "1", signal: new AbortController().signal });
  expect(text.match(/^holdfast_machine_up.*/gm)?.toSorted()).toEqual([
    'holdfast_machine_up{machine="away"} 0',
    'holdfast_machine_up{machine="live"} 1',
  ]);
});
