import { generateKeyPairSync } from "node:crypto";
import { on } from "node:events";
import { mkdtemp, rm, stat, writeFile } from "node:fs/promises";
import { connect, type SecureClientSessionOptions, type Settings } from "node:http2";
import { tmpdir } from "node:os";
import path from "node:path";
import { create } from "@bufbuild/protobuf";
import { createMetrics, createRecordingLogger, silentLogger } from "@holdfast/observability";
import { ChunkControlService, StatChunkRequestSchema, StatChunkResponseSchema } from "@holdfast/proto/chunk/v1/chunk";
import {
  CommandService,
  ExecuteGroupResponseSchema,
  ExecuteRequestSchema,
  ExecuteResponseSchema,
} from "@holdfast/proto/master/v1/commands";
import { FleetService, PollDrillsRequestSchema, PollDrillsResponseSchema } from "@holdfast/proto/master/v1/nodes";
import { WatchRequestSchema, WatchService } from "@holdfast/proto/master/v1/watch";
import { serve, type Network, type PeerIdentity, type PeerRole } from "@holdfast/rpc";
import { networkContract } from "@holdfast/rpc/contract";
import { createGrpcNetwork, type GrpcNetworkOptions, type TlsCredentials } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { grpcJsServerName } from "../../../rpc/src/node/grpc-js/grpc-js-options.ts";
import { createAuthority, openAuthority, type CertificateAuthority } from "../authority.ts";
import { createCertificateRequest } from "../certificate-request.ts";
import { ClusterTrust } from "../cluster-trust.ts";
import { fingerprintOf } from "../fingerprint.ts";
import { renewalAtMs } from "../renewal.ts";
import { saveAuthorityFile } from "./authority-file.ts";
import { readCertificateFiles, writeCertificateFiles } from "./certificate-files.ts";
import { fetchAuthority } from "./fetch-authority.ts";

const clusterId = "c1".repeat(16);
const nowMs = Date.now();
const dayMs = 24 * 3_600_000;
const nodeUuid = "ab".repeat(16);
const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
const cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

let routing: Pick<GrpcNetworkOptions, "route" | "hasDirectCalls"> = {};

/** A process with its certificates and its network. */
class Party {
  readonly trust: ClusterTrust;
  readonly network: Network;
  readonly logger = createRecordingLogger();
  readonly metrics = createMetrics();

  constructor(credentials: TlsCredentials, ofCluster = clusterId) {
    this.trust = new ClusterTrust(ofCluster, credentials);
    const options = { ...ports, logger: this.logger, metrics: this.metrics, security: this.trust };
    this.network = createGrpcNetwork({ ...options, ...routing });
    cleanups.push(() => this.network.close());
  }

  async listen(...services: Parameters<Network["listen"]>[1]): Promise<string> {
    const listener = await this.network.listen("127.0.0.1:0", services);
    cleanups.push(() => listener.close());
    return listener.address;
  }
}

class World {
  readonly authority: CertificateAuthority;

  constructor(authority: CertificateAuthority) {
    this.authority = authority;
  }

  static async create(): Promise<World> {
    return new World(openAuthority(createAuthority(clusterId)));
  }

  async credentials(role: PeerRole, id: string, change: Partial<PeerIdentity> & { readonly atMs?: number } = {}) {
    const { atMs = nowMs, ...names } = change;
    const identity = { clusterId, role, id, ...names };
    const { privateKey, ...request } = createCertificateRequest(identity);
    const certificate = this.authority.issue(request, identity, atMs);
    return { authority: this.authority.certificate, own: { certificate, privateKey } };
  }

  async party(role: PeerRole, id: string): Promise<Party> {
    return new Party(await this.credentials(role, id));
  }
}

let seen: object | undefined;
const fleet = serve(FleetService, {
  pollDrills: async (_request, { caller, isSameProcess = false }) => {
    seen = { caller, isSameProcess };
    return create(PollDrillsResponseSchema);
  },
  heartbeat: () => {
    throw new Error("not asked for here");
  },
});
const commands = serve(CommandService, {
  executeGroup: async () => create(ExecuteGroupResponseSchema),
  execute: async () => create(ExecuteResponseSchema),
});
const control = serve(ChunkControlService, {
  statChunk: async () => create(StatChunkResponseSchema),
  getNodeStatus: () => Promise.reject(new Error("not asked for here")),
});
const poll = (party: Party, address: string): Promise<unknown> =>
  party.network.client(FleetService, address).pollDrills(create(PollDrillsRequestSchema), { timeoutMs: 10_000 });

describe.each([
  { way: "on streams of their own", route: { connection: "http2", isMultiplexed: false } },
  { way: "by grpc-js", route: { connection: "grpcJs", isMultiplexed: false } },
  { way: "within a process", route: undefined },
] as const)("calls $way", ({ route }) => {
  const isDirect = route === undefined;
  beforeEach(() => void (routing = route === undefined ? {} : { route, hasDirectCalls: false }));

  test("a handler gets the client's identity from its certificate; other roles are refused", async () => {
    const world = await World.create();
    const address = await (await world.party("master", "1")).listen(fleet);
    await poll(await world.party("node", nodeUuid), address);
    expect(seen).toEqual({ caller: { clusterId, role: "node", id: nodeUuid }, isSameProcess: isDirect });
    await expect(poll(await world.party("gateway", "gateway-1"), address)).rejects.toMatchObject({
      kind: "denied",
      message: expect.stringContaining("A gateway may not call holdfast.master.v1.FleetService/PollDrills"),
    });
  });

  test("missing, foreign and expired certificates are refused with the reason", async () => {
    const world = await World.create();
    const other = await World.create();
    const address = await (await world.party("master", "1")).listen(fleet);
    const { authority } = world;
    const stranger = await other.credentials("node", nodeUuid);
    const cases: readonly (readonly [TlsCredentials, string])[] = [
      [{ authority: authority.certificate }, "did not present a certificate for this cluster"],
      [{ ...stranger, authority: authority.certificate }, "was not issued by this cluster's authority"],
      [await world.credentials("node", nodeUuid, { atMs: nowMs - 91 * dayMs }), "has expired"],
      [await world.credentials("node", nodeUuid, { clusterId: "d2".repeat(16) }), "is for cluster d2d2"],
    ];
    for (const [credentials, reason] of cases) {
      seen = undefined;
      await expect(poll(new Party(credentials), address)).rejects.toMatchObject({
        kind: "unauthenticated",
        message: expect.stringContaining(reason),
      });
      expect(seen).toBeUndefined();
    }
  });

  test("a certificate of a master whose clock is a day ahead is valid at once", async () => {
    const world = await World.create();
    const ahead = { atMs: nowMs + dayMs };
    const address = await new Party(await world.credentials("master", "1", ahead)).listen(fleet);
    await poll(new Party(await world.credentials("node", nodeUuid, ahead)), address);
  });

  test("a client refuses the server of another authority or role", async () => {
    const world = await World.create();
    const other = await World.create();
    const node = await world.party("node", nodeUuid);
    const foreign = await (await other.party("master", "1")).listen(fleet);
    await expect(poll(node, foreign)).rejects.toMatchObject({
      kind: "unavailable",
      message: expect.stringContaining("was not issued by this cluster's authority"),
    });
    const posing = await (await world.party("node", "cd".repeat(16))).listen(fleet);
    await expect(poll(node, posing)).rejects.toMatchObject({
      message: expect.stringContaining("expected a master"),
    });
    const stat = node.network.client(ChunkControlService, await (await world.party("gateway", "g")).listen(control));
    await expect(stat.statChunk(create(StatChunkRequestSchema))).rejects.toMatchObject({
      message: expect.stringContaining("expected a node at this address, but found gateway g"),
    });
  });

  test("a removed node is refused; a renewed certificate is used for new connections", async () => {
    const world = await World.create();
    const master = await world.party("master", "1");
    const node = await world.party("node", nodeUuid);
    const address = await master.listen(fleet, commands);
    const order = (): Promise<unknown> =>
      node.network.client(CommandService, address).execute(create(ExecuteRequestSchema));
    await order();
    master.trust.refuse(new Map([[nodeUuid, "node-1 was removed."]]));
    await expect(order()).rejects.toMatchObject({ kind: "denied", message: "node-1 was removed." });
    // Heartbeats are still passed to the handler, which explains the refusal.
    await poll(node, address);
    const renewed = await world.credentials("master", "1");
    master.trust.use(renewed);
    const late = await world.party("node", nodeUuid);
    await poll(late, address);
    const session = connect(`https://${address}`, { rejectUnauthorized: false });
    const shown = await new Promise<string>((resolve) => {
      session.on("connect", (_session, socket) =>
        resolve(
          (socket as unknown as { getPeerX509Certificate(): { toString(): string } })
            .getPeerX509Certificate()
            .toString(),
        ),
      );
    });
    session.destroy();
    expect(shown.trim()).toBe(renewed.own.certificate.trim());
  });
});

test("each call on a shared stream is checked: its role, and whether its node has been removed since", async () => {
  routing = { hasDirectCalls: false, route: { connection: "http2", isMultiplexed: true } };
  const world = await World.create();
  const master = await world.party("master", "1");
  const node = await world.party("node", nodeUuid);
  const refused = () => expect.unreachable("a node may not call this service");
  const watch = serve(WatchService, { watch: refused, claimGatewayName: refused, keepAwake: refused });
  const address = await master.listen(fleet, commands, watch);
  while (!node.metrics.render().includes('transport="multiplexed"')) await poll(node, address);
  expect(seen).toEqual({ caller: { clusterId, role: "node", id: nodeUuid }, isSameProcess: false });
  const changes = node.network.client(WatchService, address).watch(create(WatchRequestSchema));
  await expect(changes[Symbol.asyncIterator]().next()).rejects.toMatchObject({ kind: "denied" });
  master.trust.refuse(new Map([[nodeUuid, "node-1 was removed."]]));
  const order = node.network.client(CommandService, address).execute(create(ExecuteRequestSchema));
  await expect(order).rejects.toMatchObject({ kind: "denied", message: "node-1 was removed." });
  expect(node.metrics.render()).toContain('transport="multiplexed"} 3');
});

networkContract("grpc-js on both sides, with mutual TLS", async () => {
  routing = { hasDirectCalls: false, route: { connection: "grpcJs", isMultiplexed: false } };
  const world = await World.create();
  return {
    server: (await world.party("node", nodeUuid)).network,
    client: (await world.party("gateway", "gateway-1")).network,
    listenAddress: "127.0.0.1:0",
    settle: (promise) => promise,
    eventually: (condition) => vi.waitFor(() => expect(condition()).toBe(true), { timeout: 10_000, interval: 2 }),
    stop: async () => undefined,
  };
});

test("one port serves by grpc-js those who name it and have a certificate, with raised windows", async () => {
  const world = await World.create();
  const address = await (await world.party("master", "1")).listen(fleet);
  const { authority, own } = await world.credentials("node", nodeUuid);
  const frameBytesOf = async (options: SecureClientSessionOptions): Promise<number | undefined> => {
    const session = connect(`https://${address}`, { ca: authority, checkServerIdentity: () => undefined, ...options });
    cleanups.push(async () => session.destroy());
    for await (const [settings] of on(session, "remoteSettings") as AsyncIterable<[Settings]>)
      if (settings.initialWindowSize !== 65_535) return settings.maxFrameSize;
    return undefined;
  };
  // The two servers differ in this setting.
  const [http2, grpcJs] = [256 * 1024, 1024 * 1024];
  const certified = { cert: own.certificate, key: own.privateKey };
  const named = { servername: grpcJsServerName };
  expect(await frameBytesOf({ ...certified, ...named })).toBe(grpcJs);
  expect(await frameBytesOf(certified)).toBe(http2);
  expect(await frameBytesOf(named)).toBe(http2);
});

test("a probe tells the expected process from another process, another program and a closed port", async () => {
  const world = await World.create();
  const { network } = await world.party("master", "1");
  const address = await (await world.party("node", nodeUuid)).listen(control);
  expect(await network.probe(address, `node ${nodeUuid}`)).toBe("");
  expect(await network.probe(address, `node ${"cd".repeat(16)}`)).toBe("something else answers at that address");
  const foreign = await (await (await World.create()).party("node", nodeUuid)).listen(control);
  expect(await network.probe(foreign, `node ${nodeUuid}`)).toBe("something else answers at that address");

  const plain = createGrpcNetwork({ ...ports, logger: silentLogger, metrics: createMetrics(), isTrustedNetwork: true });
  const listener = await plain.listen("127.0.0.1:0", [control]);
  expect(await network.probe(listener.address, "")).toBe("");
  expect(await network.probe(listener.address, `node ${nodeUuid}`)).toBe("something else answers at that address");
  await listener.close();
  expect(await network.probe(listener.address, "")).toBe("the connection is refused");
});

describe("without encryption", () => {
  test("neither servers nor clients work, even on loopback, unless the network is declared trusted", async () => {
    const plain = createGrpcNetwork({ ...ports, logger: silentLogger, metrics: createMetrics() });
    cleanups.push(() => plain.close());
    for (const address of ["127.0.0.1:0", "localhost:0", "0.0.0.0:0"]) {
      await expect(plain.listen(address, [control])).rejects.toMatchObject({
        kind: "precondition",
        message: expect.stringContaining("--trusted-network"),
      });
      const client = plain.client(ChunkControlService, address);
      await expect(client.statChunk(create(StatChunkRequestSchema))).rejects.toMatchObject({
        kind: "precondition",
        message: expect.stringContaining("without encryption is not allowed"),
      });
    }
    const trusting = createGrpcNetwork({
      ...ports,
      logger: silentLogger,
      metrics: createMetrics(),
      isTrustedNetwork: true,
    });
    cleanups.push(() => trusting.close());
    await (await trusting.listen("0.0.0.0:0", [control])).close();
  });
});

describe("joining", () => {
  test("the authority is only accepted by its fingerprint", async () => {
    const world = await World.create();
    const other = await World.create();
    const address = await (await world.party("master", "1")).listen(fleet);
    const { certificate } = world.authority;
    expect((await fetchAuthority(["127.0.0.1:1", address], fingerprintOf(certificate))).trim()).toBe(
      certificate.trim(),
    );
    await expect(fetchAuthority([address], fingerprintOf(other.authority.certificate))).rejects.toMatchObject({
      kind: "denied",
    });
    await expect(fetchAuthority(["127.0.0.1:1"], fingerprintOf(certificate))).rejects.toMatchObject({
      kind: "unavailable",
      message: expect.stringContaining("ECONNREFUSED"),
    });
  });

  test("a certificate is issued for the key that signed the request, and is renewed in its last third", async () => {
    const { authority } = await World.create();
    const identity = { clusterId, role: "node", id: nodeUuid } as const;
    const { privateKey: _, ...request } = createCertificateRequest(identity);
    const other = createCertificateRequest({ ...identity, id: "cd".repeat(16) });
    const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 }).publicKey.export({ format: "der", type: "spki" });
    const wrong: readonly Partial<typeof request>[] = [
      { proof: other.proof },
      { publicKey: other.publicKey },
      other,
      { publicKey: new Uint8Array([1, 2, 3]) },
      { publicKey: new Uint8Array(rsa) },
      { proof: new Uint8Array() },
    ];
    for (const change of wrong)
      expect(() => authority.issue({ ...request, ...change }, identity, nowMs)).toThrow(/signature is invalid/);
    const certificate = authority.issue(request, identity, nowMs);
    expect(Math.abs(renewalAtMs(certificate) - (nowMs + 60 * dayMs))).toBeLessThan(1000);
    for (const text of ["something else", certificate, certificate + createAuthority(clusterId)])
      expect(() => openAuthority(text)).toThrow(/does not contain a valid certificate and key/);
  });

  test("files can only be read by their owner, and survive a lost disk", async () => {
    const folder = await mkdtemp(path.join(tmpdir(), "holdfast-trust-"));
    cleanups.push(() => rm(folder, { recursive: true }));
    const file = path.join(folder, "authority.pem");
    const text = await saveAuthorityFile(file, clusterId);
    expect(await saveAuthorityFile(file, clusterId)).toBe(text);
    const world = new World(openAuthority(text));
    const credentials = await world.credentials("node", nodeUuid);
    expect(await readCertificateFiles([folder])).toBeUndefined();
    await writeCertificateFiles([folder, path.join(folder, "gone")], credentials);
    expect(await readCertificateFiles([path.join(folder, "gone"), folder])).toEqual(credentials);
    for (const name of ["authority.pem", "certificate.pem"])
      expect((await stat(path.join(folder, name))).mode & 0o777).toBe(0o600);

    const stored = path.join(folder, "certificate.pem");
    const otherKey = (await world.credentials("node", nodeUuid)).own.privateKey;
    const damaged = credentials.own.certificate + otherKey + credentials.authority;
    await writeFile(stored, damaged);
    expect(await readCertificateFiles([folder])).toEqual(credentials);
    await writeFile(stored, damaged);
    await rm(`${stored}.spare`);
    expect(await readCertificateFiles([folder])).toBeUndefined();
  });
});
