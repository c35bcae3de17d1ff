import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fromBinary, toJsonString } from "@bufbuild/protobuf";
import { GetOverviewResponseSchema, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { Lan, repository, signIn, SmallDisk, testUser, waitFor } from "@holdfast/tests-harness";
import { Host } from "./host.ts";
import { Users } from "./users.ts";

const names = ["cellar", "attic", "slip", "loft", "shelf", "laptop"] as const;
type Hosts = Readonly<Record<(typeof names)[number], Host>>;

/** The pages in docs/administration that cover the life cycle of a multi-machine cluster. */
const pages = [
  "add-machines",
  "run-as-a-service",
  "monitor-the-cluster",
  "back-up-and-restore",
  "upgrade",
  "recover-from-a-failure",
  "replace-a-failed-machine",
  "restore-the-cluster",
];

/** The commands on these pages, except for sudo and git commands. */
export const documentedLines: readonly string[] = pages.flatMap(
  (page) =>
    readFileSync(path.join(repository, `docs/administration/${page}.md`), "utf8").match(
      /(?<=^ *)(np[mx]|holdfast) .*$/gm,
    ) ?? [],
);

/** Five servers, the administrator's laptop, and the people who use them. */
export class Site {
  readonly hosts: Hosts;
  readonly servers: readonly Host[];
  readonly users: Users;
  readonly typedLines = new Set<string>();

  private constructor(hosts: Hosts) {
    this.hosts = hosts;
    this.servers = [hosts.cellar, hosts.attic, hosts.slip];
    this.users = new Users(() => this.servers.map(({ address }) => `http://${address}:8080`));
  }

  static async create(cleanup: AsyncDisposableStack): Promise<Site> {
    const lan = cleanup.adopt(await Lan.create(names), (made) => made.destroy());
    const folder = cleanup.adopt(await mkdtemp(path.join(tmpdir(), "holdfast-month-")), (made) =>
      rm(made, { recursive: true }),
    );
    const hosts: Record<string, Host> = {};
    for (const name of names) {
      await mkdir(path.join(folder, name));
      const disk = cleanup.adopt(await SmallDisk.mount(path.join(folder, name), 1 << 30), (made) => made.unmount());
      hosts[name] = cleanup.adopt(new Host(name, lan, disk), (made) =>
        made.cutPower().then(() => made.server.destroy()),
      );
    }
    return new Site(hosts as Hosts);
  }

  /** Returns a command from docs/administration with some words replaced. Throws if the command is not documented. */
  line(documented: string, replacements: Readonly<Record<string, string>> = {}): string {
    assert(documentedLines.includes(documented), `docs/administration lacks: ${documented}`);
    this.typedLines.add(documented);
    return Object.entries(replacements).reduce((line, [from, to]) => line.replace(from, to), documented);
  }

  /** Runs a documented command on the laptop, and returns its output. */
  async admin(documented: string, replacements: Readonly<Record<string, string>> = {}, code = 0): Promise<string> {
    return (await this.hosts.laptop.run(this.line(documented, replacements), code)).stdout.trim();
  }

  async signIn({ address }: Host): Promise<void> {
    await this.admin("holdfast login --server 192.168.1.10:8080", {
      "192.168.1.10:8080": `${address}:8080 --email ${testUser.email} --password-stdin`,
    });
    this.users.session = await signIn(`http://${address}:8080`);
  }

  /** Signs in as soon as that is possible. Use it after a recovery or a restore, which may have signed everyone out. */
  async signInWhenPossible(host: Host): Promise<void> {
    const isPossible = () =>
      signIn(`http://${host.address}:8080`).then(
        () => true,
        () => false,
      );
    await waitFor("a sign-in", isPossible, 120_000);
    await this.signIn(host);
  }

  async join(host: Host): Promise<void> {
    const token = (await this.admin("holdfast admin machine add")).replace(/.* join /, "");
    await host.start(this.line("holdfast join TOKEN --name attic", { attic: host.name, TOKEN: token }));
  }

  /** Starts a host that has run before. */
  restart(host: Host, flags = "", words?: string): Promise<void> {
    return host.start(`${this.line("holdfast join")} --host 0.0.0.0 ${flags}`.trim(), words);
  }

  async until(what: string, condition: (overview: GetOverviewResponse) => boolean): Promise<void> {
    const request = { method: "POST", headers: { "Content-Type": "application/proto" } };
    for (const untilMs = performance.now() + 120_000; ; await delay(250)) {
      const overview = fromBinary(
        GetOverviewResponseSchema,
        await this.users.ask("/holdfast.machines.v1.OverviewService/GetOverview", request),
      );
      if (condition(overview)) return;
      assert(
        performance.now() < untilMs,
        `timed out waiting for ${what}: ${toJsonString(GetOverviewResponseSchema, overview)}`,
      );
    }
  }

  untilProblem(kind: string): Promise<void> {
    return this.until(kind, ({ problems }) => problems.some((problem) => problem.kind === kind));
  }

  untilAnyCanFail(): Promise<void> {
    return this.until(
      "any one machine to be able to fail",
      ({ tolerance, machines, problems }) =>
        tolerance?.canLoseAny === true &&
        machines.every(({ liveness }) => liveness === "live") &&
        !problems.some(({ kind }) => /^(copies|chunks|node|master)_/.test(kind)),
    );
  }

  /** Downloads all files with the CLI, and checks the content of every acknowledged file. */
  async checkFiles(): Promise<void> {
    const { laptop } = this.hosts;
    await laptop.run("holdfast get -r / copy");
    const found = new Map<string, string>();
    for (const entry of await readdir(laptop.path("copy"), { recursive: true, withFileTypes: true }))
      if (entry.isFile())
        found.set(entry.name, hash("sha256", await readFile(path.join(entry.parentPath, entry.name))));
    await rm(laptop.path("copy"), { recursive: true });
    assert.deepEqual(
      [...this.users.files].filter(([name, sha256]) => found.get(name) !== sha256),
      [],
    );
    assert.equal(found.size, this.users.files.size);
  }
}
