/** Sets up Holdfast, Syncthing and Unison for the sync benchmark. Every setting that is not named here has its default. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePort, freePorts, runCommand, waitFor } from "@holdfast/tests-harness";
import { startMachines, thisBuild } from "../versus/holdfast.ts";
import type { Network } from "../versus/network.ts";
import { startServer, type Place } from "../versus/store.ts";
import { startCountingRelay, type Laptop, type SyncSetup } from "./laptops.ts";

const syncTimeoutMs = 1_800_000;

/** Returns a laptop whose client is `command`. `isSynced` is asked four times a second. */
function laptopOf(
  folder: string,
  client: { readonly command: readonly string[]; readonly settings: Readonly<Record<string, string>> },
  { cleanup }: Place,
  isSynced: (fileCount: number, pid: number) => boolean | Promise<boolean>,
): Laptop {
  const root = path.join(folder, "files");
  mkdirSync(root, { recursive: true });
  return {
    root,
    async start(fileCount) {
      const own = cleanup.use(new AsyncDisposableStack());
      const place = { folder, cleanup: own, timeoutMs: syncTimeoutMs };
      const { pid, until } = await startServer(place, client.command, client.settings, "SIGTERM");
      await until("the end of the sync", () => delay(250).then(() => isSynced(fileCount, pid)));
      return { pid, stop: () => own.disposeAsync() };
    },
  };
}

/** The server consists of three machines, and keeps three replicas. */
export async function setUpHoldfast(network: Network, place: Place): Promise<SyncSetup> {
  const { admin, pids } = await startMachines(thisBuild, { network, hasProcesses: false, gateway: "yes" }, place);
  const { hostname, port } = new URL(admin.origin);
  const relay = await startCountingRelay(place.cleanup, hostname, Number(port));
  await admin.drive.createFolder({ name: "synced" });
  const inCheckout = (file: string): string => path.join(thisBuild.checkout, file);
  const laptop = async (name: string): Promise<Laptop> => {
    const folder = path.join(place.folder, name);
    const program = ["node_modules/nodejs/bin/node", "packages/cli/src/main.ts"].map(inCheckout);
    const settings = {
      HOLDFAST_SERVER: `http://127.0.0.1:${relay.port}`,
      HOLDFAST_TOKEN: (await admin.security.createAppPassword({ name })).password,
      XDG_CONFIG_HOME: folder,
      NODE_OPTIONS: `--import=${inCheckout("tools/bundles.mjs")}`,
    };
    const isSynced = (_fileCount: number, pid: number): boolean => {
      const status = JSON.parse(readOrEmpty(path.join(folder, "files/.holdfast/status.json")) || "{}");
      return status.pid === pid && status.isUpToDate === true;
    };
    return laptopOf(folder, { command: [...program, "sync", "files", "/synced"], settings }, place, isSynced);
  };
  return { serverPids: pids, laptops: [await laptop("a"), await laptop("b")], trafficBytes: relay.trafficBytes };
}

/** Returns the text of a file, or an empty string while it does not exist. */
export function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return "";
  }
}

/** The server is a third Syncthing, and the laptops know only that one. Discovery and relays are turned off. */
export async function setUpSyncthing(place: Place): Promise<SyncSetup> {
  const listenPort = await freePort();
  const relay = await startCountingRelay(place.cleanup, "127.0.0.1", listenPort);
  const [server, a, b] = [
    await newSyncthing(place, "server"),
    await newSyncthing(place, "a"),
    await newSyncthing(place, "b"),
  ];
  server.configure(`tcp://127.0.0.1:${listenPort}`, [a, b], "dynamic");
  for (const one of [a, b]) one.configure("", [server], `tcp://127.0.0.1:${relay.port}`);
  const { pid } = await laptopOf(server.folder, server, place, server.has).start(0);
  const laptop = (one: typeof a): Laptop =>
    laptopOf(one.folder, one, place, async (fileCount) => (await one.has(fileCount)) && server.has(fileCount));
  return { serverPids: [pid], laptops: [laptop(a), laptop(b)], trafficBytes: relay.trafficBytes };
}

async function newSyncthing(place: Place, name: string) {
  const folder = path.join(place.folder, name);
  const [home, [apiPort]] = [path.join(folder, "home"), await freePorts(1)];
  await runCommand(["syncthing", "generate", "--home", home]);
  const configFile = path.join(home, "config.xml");
  const generated = readFileSync(configFile, "utf8");
  const id = /<device id="([^"]+)"/.exec(generated)?.[1] ?? "";
  return {
    id,
    folder,
    command: ["syncthing", "serve", "--home", home, "--no-browser", "--no-restart", "--no-upgrade"],
    settings: { STMONITORED: "1", STGUIADDRESS: `127.0.0.1:${apiPort}`, STGUIAPIKEY: "bench" },
    configure(listenAddress: string, peers: readonly { readonly id: string }[], peerAddress: string): void {
      const members = [id, ...peers.map((peer) => peer.id)].map((member) => `<device id="${member}"/>`).join("");
      const devices = peers.map((peer) => `<device id="${peer.id}"><address>${peerAddress}</address></device>`);
      const shared = `<folder id="synced" path="${folder}/files">${members}</folder>${devices.join("")}`;
      const config = generated
        .replace("<gui ", `${shared}<gui `)
        .replace(/(?<=<listenAddress>)[^<]*/, listenAddress || "tcp://127.0.0.1:0")
        .replaceAll(/(?<=<(globalAnnounce|localAnnounce|relays|nat|crashReporting)Enabled>)true/g, "false");
      writeFileSync(configFile, config);
    },
    async has(fileCount: number): Promise<boolean> {
      const url = `http://127.0.0.1:${apiPort}/rest/db/status?folder=synced`;
      const ask = async () => (await fetch(url, { headers: { "X-API-Key": "bench" } })).json();
      const status = (await ask().catch(() => ({}))) as { state?: string; localFiles?: number };
      return status.state === "idle" && status.localFiles === fileCount;
    },
  };
}

/** Unison runs once for each change, against its own server over a socket. */
export async function setUpUnison(place: Place): Promise<SyncSetup> {
  const [port, served] = [await freePort(), path.join(place.folder, "server/files")];
  const relay = await startCountingRelay(place.cleanup, "127.0.0.1", port);
  mkdirSync(served, { recursive: true });
  const serverPlace = { ...place, folder: path.dirname(served) };
  const command = ["unison", "-listen", "127.0.0.1", "-socket", String(port)];
  const server = await startServer(serverPlace, command, { UNISON: serverPlace.folder });
  await waitFor("Unison's server", () => server.output().includes("server started"));
  const laptop = (name: string) => {
    const root = path.join(place.folder, name, "files");
    mkdirSync(root, { recursive: true });
    const words = [root, `socket://127.0.0.1:${relay.port}/${served}`, "-batch", "-silent"];
    const run = () => runCommand(["env", `UNISON=${path.dirname(root)}`, "unison", ...words]);
    return { root, run, start: () => run().then(() => ({ pid: 0, stop: async () => undefined })) };
  };
  const [a, b] = [laptop("a"), laptop("b")];
  const propagate = async (): Promise<void> => void (await a.run().then(b.run));
  return { serverPids: [server.pid], laptops: [a, b], trafficBytes: relay.trafficBytes, propagate };
}
