import { ChunkControlService, ChunkDataService, ChunkScrubService } from "@holdfast/proto/chunk/v1/chunk";
import { FleetQueryService } from "@holdfast/proto/fleet/v1/fleet";
import { BackupService } from "@holdfast/proto/master/v1/backup";
import { CommandService } from "@holdfast/proto/master/v1/commands";
import { JoinService } from "@holdfast/proto/master/v1/join";
import { FleetService } from "@holdfast/proto/master/v1/nodes";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import { WatchService } from "@holdfast/proto/master/v1/watch";
import { RaftService } from "@holdfast/proto/raft/v1/raft";
import { LocalNodesService } from "@holdfast/proto/supervisor/v1/supervisor";
import { describe, expect, test } from "vitest";
import { identityOfUri, uriOfIdentity, type PeerRole } from "./peer-identity.ts";
import { isOpenToAnybody, refusalOfCall, roleServing } from "./permissions.ts";

const clusterId = "c1".repeat(16);
const roles: readonly PeerRole[] = ["master", "node", "gateway", "supervisor"];
const mayCall = (path: string): readonly PeerRole[] =>
  roles.filter((role) => refusalOfCall(path, { clusterId, role, id: "1" }) === undefined);

describe("call permissions", () => {
  test.each([
    [RaftService, ["master"], "master"],
    [CommandService, ["node", "gateway"], "master"],
    [QueryService, ["master", "gateway"], "master"],
    [BackupService, ["gateway"], "master"],
    [WatchService, ["gateway"], "master"],
    [FleetService, ["node"], "master"],
    [FleetQueryService, ["master", "gateway"], "master"],
    // A supervisor writes chunks during a restore. Only a machine with the authority's key can act in that role.
    [ChunkDataService, roles, "node"],
    [ChunkControlService, ["master", "node", "gateway"], "node"],
    [ChunkScrubService, ["gateway"], "node"],
    [LocalNodesService, ["gateway"], "supervisor"],
    [JoinService, roles, "master"],
  ] as const)("every method of $0.typeName", (service, callers, server) => {
    expect(roleServing(service.typeName)).toBe(server);
    for (const method of service.methods) {
      const path = `/${service.typeName}/${method.name}`;
      expect(mayCall(path)).toEqual(callers);
      expect(isOpenToAnybody(path)).toBe(service === JoinService);
    }
  });

  test("no role may call an unknown service", () => {
    expect(mayCall("/holdfast.new.v1.NewService/Do")).toEqual([]);
    expect(isOpenToAnybody("/holdfast.new.v1.NewService/Do")).toBe(false);
    expect(mayCall("")).toEqual([]);
    expect(refusalOfCall("/New/Do", { clusterId, role: "node", id: "1" })).toContain("New/Do; nobody may.");
  });
});

describe("identities", () => {
  test("can be parsed from a certificate's name", () => {
    for (const identity of roles.map((role) => ({ clusterId, role, id: "gateway-1.x" })))
      expect(identityOfUri(uriOfIdentity(identity))).toEqual(identity);
  });

  test.each([
    "",
    `holdfast://${clusterId}/root/1`,
    `holdfast://${clusterId}/master/`,
    `holdfast://${clusterId}/master/1/2`,
    `holdfast://${clusterId}/master/1, URI:holdfast://${clusterId}/master/2`,
    `holdfast://${clusterId.toUpperCase()}/master/1`,
    `https://${clusterId}/master/1`,
    `holdfast://${clusterId}/master/1\n`,
  ])("%j is not a valid identity", (uri) => {
    expect(identityOfUri(uri)).toBeUndefined();
  });
});
