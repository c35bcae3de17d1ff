import { create } from "@bufbuild/protobuf";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { FetchSegmentResponseSchema } from "@holdfast/proto/machines/v1/archive";
import { MachineService, ReportResponseSchema } from "@holdfast/proto/machines/v1/machines";
import { serve } from "@holdfast/rpc";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { ClusterTrust, createAuthority, issueOwnCredentials, openAuthority } from "@holdfast/trust";
import { expect, it } from "vitest";
import { openLeaderLink } from "./leader-link.ts";

const clusterId = "c".repeat(32);

it("fetches records from the master that responded to the report, even if the list of masters has changed", async () => {
  await using cleanup = new AsyncDisposableStack();
  const authority = openAuthority(createAuthority(clusterId));
  const credentials = issueOwnCredentials(authority, { clusterId, role: "master", id: "1" }, Date.now());
  const network = createGrpcNetwork({
    clock: createNodeClock(),
    timers: createNodeTimers(),
    random: createNodeRandom(),
    logger: silentLogger,
    metrics: createMetrics(),
    security: new ClusterTrust(clusterId, credentials),
  });
  cleanup.defer(() => network.close());
  const service = serve(MachineService, {
    report: async () => create(ReportResponseSchema),
    async *fetchSegment() {
      yield create(FetchSegmentResponseSchema, { end: { index: 7n } });
    },
    prepareJoin: () => expect.unreachable(),
    fetchBackup: () => expect.unreachable(),
    fetchBase: () => expect.unreachable(),
    fetchLabels: () => expect.unreachable(),
    inviteMachine: () => expect.unreachable(),
    awaitRevocation: () => expect.unreachable(),
    announceStop: () => expect.unreachable(),
    sendDiagnostics: () => expect.unreachable(),
  });
  const leader = await network.listen("127.0.0.1:0", [service]);
  cleanup.defer(() => leader.close(0));
  const addresses = [leader.address];
  const link = openLeaderLink(authority.certificate, "secret", () => addresses);
  cleanup.defer(() => link.close());
  const { signal } = new AbortController();

  await link.report({}, signal);
  addresses.unshift("127.0.0.1:1");

  expect((await link.fetchSegment({ epoch: 0, index: 1 }, signal)).end?.index).toBe(7);
});
