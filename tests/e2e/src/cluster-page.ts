import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { isHoldfastError, must } from "@holdfast/base";
import { FleetCommandSchema, GetFleetRequestSchema, type GetFleetResponse } from "@holdfast/proto/fleet/v1/fleet";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import { Liveness, type Entry, type Node } from "@holdfast/proto/model/v1/model";
import { waitFor } from "@holdfast/tests-harness";
import type { Browser, Page } from "playwright-core";
import { seedAccount, startPageCluster } from "../../../packages/web/dev/cluster.ts";
import { launchBrowser, openVisitor, signInByCookie, type Visitor } from "./browser.ts";
import { ensureBuiltPage } from "./built-page.ts";

export { collaborator, seedAccount } from "../../../packages/web/dev/cluster.ts";

/** The free space that a new node needs in order to join. */
const startBytes = 65_536;

type VisitorOptions = Partial<Parameters<typeof openVisitor>[1]>;

type PageCluster = Awaited<ReturnType<typeof startPageCluster>>;

type ClusterPageOptions = Parameters<typeof startPageCluster>[0] & { readonly browser?: Browser };

/** The built web app, served by a cluster that runs in this process, together with a browser. */
export interface ClusterPage {
  readonly browser: Browser;
  readonly cluster: PageCluster;
  /** Returns the entry at a path, or undefined if there is none. */
  find(path: string): Promise<Entry | undefined>;
  /** Returns the names in a folder, in order. */
  names(path: string): Promise<readonly string[]>;
  /** Returns the content of the file at a path, or undefined if there is none. */
  read(path: string): Promise<Buffer | undefined>;
  /** Creates a folder without using the browser, and returns its id. */
  makeFolder(name: string, parentId?: bigint): Promise<bigint>;
  /** Sends a fleet command without using the browser. */
  administer(command: NonNullable<MessageInitShape<typeof FleetCommandSchema>["command"]>): Promise<void>;
  /** The nodes as the leader sees them now. */
  nodes(): Promise<readonly Node[]>;
  /** The id of the node with this name. */
  nodeId(name: string): Promise<number>;
  /**
   * Fills every node's disk with unrelated data, which leaves its replicas intact, and waits until the leader has
   * noticed.
   */
  fillDisks(): Promise<void>;
  freeDisks(): void;
  /** Returns the leader's current view of the fleet. */
  fleet(): Promise<GetFleetResponse>;
  /** Signs out every session except the one that the test's API calls use. */
  endOtherSessions(): Promise<void>;
  /** Opens a signed-in visitor, by default as `seedAccount`, on the file list or on `path`. */
  enter(options?: VisitorOptions & { readonly path?: string; readonly account?: typeof seedAccount }): Promise<Visitor>;
  /** Opens a visitor who is not signed in. */
  visit(options?: VisitorOptions): Promise<Visitor>;
  stop(): Promise<void>;
}

/**
 * Builds the web app if necessary, and starts a cluster and a browser. If you pass a `browser`, it stays open after
 * `stop`, and the next cluster on the same `port` reuses its tabs.
 */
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

/** Limits a page's upload speed. Returns a function that removes the limit. */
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
