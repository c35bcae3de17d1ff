import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, onTestFinished, vi } from "vitest";
import { startHttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../command.ts";
import { sync } from "../commands/sync/sync.ts";
import { exitCodeOf } from "../exit-code.ts";
import { openSession } from "../session.ts";
import { startCountingProxy } from "./counting-proxy.ts";
import { recordedContext } from "./recorded-context.ts";

/** A local folder that is synced with a remote one. */
export class Laptop {
  readonly root = mkdtempSync(path.join(process.env["XDG_CONFIG_HOME"] ?? "", "laptop-"));
  readonly remote: string;

  constructor(remote: string) {
    this.remote = remote;
  }

  at(name: string): string {
    return path.join(this.root, name);
  }

  write(files: Readonly<Record<string, string | Buffer>>): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(path.dirname(this.at(name)), { recursive: true });
      writeFileSync(this.at(name), content);
    }
  }

  /** Returns the text of each file. The computer's name and the date are left out of the names of conflicted copies. */
  files(folder = ""): Record<string, string> {
    const found = readdirSync(this.at(folder), { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
    const names = found.map(({ parentPath, name }) => path.relative(this.at(folder), path.join(parentPath, name)));
    const shown = names.filter((name) => !name.startsWith(".holdfast/"));
    return Object.fromEntries(
      shown.map((name) => [
        name.replace(/copy, .*?\)/, "copy)"),
        readFileSync(this.at(path.join(folder, name)), "utf8"),
      ]),
    );
  }

  async run(command: Command, ...words: string[]) {
    const context = recordedContext();
    const code = await command.run([this.root, ...words], context).then(() => 0, exitCodeOf);
    return { code, text: [...context.notes, ...context.lines].join("\n") };
  }

  syncOnce(...words: string[]) {
    return this.run(sync, this.remote, "--once", ...words);
  }

  /** Syncs until the test ends. */
  startSyncing(): void {
    const stop = new AbortController();
    const running = sync.run([this.root, this.remote], { ...recordedContext(), signal: stop.signal }).catch(exitCodeOf);
    onTestFinished(async () => {
      stop.abort();
      expect(await running).toBe(130);
    });
  }
}

/** Syncs each laptop once, and expects the folders to be equal afterwards. */
export async function syncInTurn(...laptops: readonly Laptop[]): Promise<void> {
  for (const laptop of laptops) expect(await laptop.syncOnce()).toMatchObject({ code: 0 });
}

/** Starts a gateway for a test file, and signs the commands in to it. */
export async function startSyncServer() {
  const chunkSizeBytes = 512 * 1024;
  const cluster = await startHttpGateway({ chunkSizeBytes, gateway: { partSizeBytes: 2 * chunkSizeBytes } });
  const proxy = await startCountingProxy(cluster.origin);
  const directory = realpathSync(mkdtempSync(path.join(tmpdir(), "holdfast-sync-")));
  vi.stubEnv("HOLDFAST_SERVER", proxy.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
  vi.stubEnv("XDG_CONFIG_HOME", directory);
  const { drive } = await openSession();
  afterAll(async () => {
    vi.unstubAllEnvs();
    proxy.stop();
    await cluster.stop();
    rmSync(directory, { recursive: true });
  });

  /** Returns two laptops that have synced these files with a new remote folder. */
  async function laptopsWith(files: Readonly<Record<string, string | Buffer>>): Promise<[Laptop, Laptop]> {
    const name = randomBytes(6).toString("hex");
    await drive.createFolder({ name });
    const laptops = [new Laptop(`/${name}`), new Laptop(`/${name}`)] satisfies [Laptop, Laptop];
    laptops[0].write(files);
    await syncInTurn(...laptops);
    return laptops;
  }

  const entryIdOf = async ({ remote }: Laptop, name: string) =>
    (await drive.getEntry({ path: `${remote}/${name}` })).entry?.entryId;
  return { cluster, proxy, directory, drive, laptopsWith, entryIdOf };
}
