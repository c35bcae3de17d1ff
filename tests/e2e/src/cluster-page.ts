import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { isHoldfastError, must } from "@holdfast/base";
import { FleetCommandSchema, GetFleetRequestSchema, type GetFleetResponse } from "@holdfast/proto/fleet/v1/fleet";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import { Liveness, type Entry, type Node } from "@holdfast/proto/model/v1/model";
import { waitFor } from "@holdfast/tests-conformance";
import type { Browser, Page } from "playwright-core";
import { seedAccount, startPageCluster } from "../../../packages/web/dev/cluster.ts";
import { launchBrowser, openVisitor, signInByCookie, type Visitor } from "./browser.ts";
import { ensureBuiltPage } from "./built-page.ts";

export { guest, seedAccount } from "../../../packages/web/dev/cluster.ts";

/** What a new node needs on its disk in order to join. */
const startBytes = 65_536;

type VisitorOptions = Partial<Parameters<typeof openVisitor>[1]>;

type PageCluster = Awaited<ReturnType<typeof startPageCluster>>;

type ClusterPageOptions = Parameters<typeof startPageCluster>[0] & { readonly browser?: Browser };

/** The built page on a cluster in this process, and a browser to look at it. */
export interface ClusterPage {
  readonly browser: Browser;
  readonly cluster: PageCluster;
  /** What is at a path; undefined when there is nothing. */
  find(path: string): Promise<Entry | undefined>;
  /** Names in a folder, in order. */
  names(path: string): Promise<readonly string[]>;
  /** Bytes of the file at a path; undefined when there is none. */
  read(path: string): Promise<Buffer | undefined>;
  /** Makes a folder, as somebody else does at the same time; answers its id. */
  makeFolder(name: string, parentId?: bigint): Promise<bigint>;
  /** A command to the fleet, as another administrator gives it. */
  administer(command: NonNullable<MessageInitShape<typeof FleetCommandSchema>["command"]>): Promise<void>;
  /** The nodes as the leader sees them now. */
  nodes(): Promise<readonly Node[]>;
  /** The id of the node with this name. */
  nodeId(name: string): Promise<number>;
  /** Fills the disks of all nodes with something else, so that replicas stay, and waits until the leader knows. */
  fillDisks(): Promise<void>;
  freeDisks(): void;
  /** What the leader says of the fleet now. */
  fleet(): Promise<GetFleetResponse>;
  /** Ends every session but the one that tests look with. */
  endOtherSessions(): Promise<void>;
  /** A new visitor who is signed in, by default as `seedAccount`, and sees the list or has gone to `path`. */
  enter(options?: VisitorOptions & { readonly path?: string; readonly account?: typeof seedAccount }): Promise<Visitor>;
  /** A visitor who is not. */
  visit(options?: VisitorOptions): Promise<Visitor>;
  stop(): Promise<void>;
}

/** Builds what is missing and starts both. A `browser` that is given is used, and at the end only its visitors leave; their tabs serve the next cluster on the same `port`. */
export async function startClusterPage({ browser: given, ...options }: ClusterPageOptions = {}): Promise<ClusterPage> {
  await ensureBuiltPage();
  const cluster = await startPageCluster(options);
  const { caller, scope } = cluster;
  const { gateway } = cluster;
  const browser = given ?? (await launchBrowser());
  const visitors: Visitor[] = [];
  const visit: ClusterPage["visit"] = async (visitorOptions = {}) => {
    const visitor = await openVisitor(browser, { url: cluster.origin, ...visitorOptions });
    visitors.push(visitor);
    return visitor;
  };
  const find: ClusterPage["find"] = async (path) => {
    try {
      return (await gateway.files(caller, scope()).stat({ path })).entry;
    } catch (thrown) {
      if (isHoldfastError(thrown, "notFound")) return undefined;
      throw thrown;
    }
  };
  return {
    browser,
    cluster,
    find,
    names: async (path) => {
      const folderId = (await find(path))?.entryId ?? 0n;
      return (await gateway.files(caller, scope()).listPage({ id: folderId })).entries.map(({ name }) => name);
    },
    read: async (path) => {
      const entry = await find(path);
      if (entry === undefined) return undefined;
      return Buffer.from(await (await cluster.get(String(entry.entryId))).arrayBuffer());
    },
    makeFolder: async (name, parentId = 0n) =>
      (await gateway.files(caller, scope()).mkdir({ parent: { id: parentId }, name }, { keepExisting: true })).entryId,
    administer: async (command) => {
      await cluster.gateway.fleet.change(caller, create(FleetCommandSchema, { command }), scope());
    },
    nodes: () => listNodes(cluster),
    nodeId: async (name) => {
      const nodes = await listNodes(cluster);
      return must(
        nodes.find((node) => node.name === name),
        `there is a ${name}`,
      ).nodeId;
    },
    fillDisks: () => fillDisks(cluster),
    freeDisks: () => {
      for (const disk of nodeDisks(cluster)) disk.foreignBytes = 0;
    },
    fleet: () => cluster.masters.fleet.getFleet(create(GetFleetRequestSchema)),
    endOtherSessions: async () => {
      const { sessions } = cluster.gateway;
      for (const { sessionId, isCurrent } of await sessions.list(caller, scope()))
        if (!isCurrent) await sessions.revoke(caller, sessionId, scope());
    },
    visit,
    enter: async ({ path, account = seedAccount, ...rest } = {}) => {
      const visitor = await visit(rest);
      await signInByCookie(visitor, account);
      await visitor.page.goto(path ?? "/");
      if (path === undefined) await visitor.page.getByRole("grid").waitFor();
      return visitor;
    },
    stop: async () => {
      if (given === undefined) await browser.close();
      else if (options.port === undefined) await Promise.all(browser.contexts().map((context) => context.close()));
      else for (const visitor of visitors) await visitor.leave();
      await cluster.stop();
    },
  };
}

async function listNodes({ masters, scope }: PageCluster) {
  return (await masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope())).nodes;
}

function nodeDisks({ world }: PageCluster) {
  return [...world.machines()].filter(({ name }) => name.startsWith("node-")).map(({ disk }) => disk);
}

async function fillDisks(cluster: PageCluster): Promise<void> {
  for (const disk of nodeDisks(cluster)) disk.foreignBytes = disk.capacityBytes - startBytes;
  await waitFor("the leader to see full disks", async () =>
    (await listNodes(cluster)).every(
      ({ liveness, freeBytes }) => liveness !== Liveness.LIVE || freeBytes <= startBytes,
    ),
  );
}

/** Limits how many bytes a page sends in a second. Returns a function that ends the limit. */
export async function limitUploads(page: Page, bytesPerSecond: number): Promise<() => Promise<void>> {
  const session = await page.context().newCDPSession(page);
  await session.send("Network.emulateNetworkConditions", {
    offline: false,
    latency: 0,
    downloadThroughput: -1,
    uploadThroughput: bytesPerSecond,
  });
  return () => session.detach();
}
