/**
 * Two people sync all their files, each with nextcloudcmd and owncloudcmd, while shares change and the server is restored,
 * recovered and rolled back. No content may be lost unless a person overwrote or deleted it.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { Code, ConnectError } from "@connectrpc/connect";
import { Role } from "@holdfast/proto/model/v1/model";
import { signIn, SyncFolder, testUser, Workplace, type EdgeClient } from "@holdfast/tests-conformance";
import type { FigureReport } from "../figures/figure.ts";
import { SeededChance } from "../workload/seeded-chance.ts";
import { differences, type Sha1 } from "./judge.ts";
import { Person, unchangingName, type Ledger } from "./person.ts";
import { RewindingCluster, rewinds, type Rewind } from "./rewinding-cluster.ts";
import type { SyncOptions } from "./run-sync.ts";
import { readRecoverable, readTree } from "./server-contents.ts";

const programs = ["nextcloudcmd", "owncloudcmd"] as const;
/** The clients skip a file that has failed for 25 s. */
const settleMsMax = 90_000;

/** Runs rewinds until the time is over, but at least one. The seed decides which comes first. */
export async function runRewinds(options: SyncOptions): Promise<FigureReport> {
  const cluster = await RewindingCluster.start();
  const workplaces: Workplace[] = [];
  let isSound = false;
  try {
    const drive = { url: cluster.origin, admin: await signIn(cluster.origin, testUser) };
    const places = {
      ann: await Workplace.open(drive),
      bob: await Workplace.open(drive),
      carl: await Workplace.open(drive),
    };
    workplaces.push(...Object.values(places));
    const scenario = await Scenario.open(cluster, places, options);
    const endMs = performance.now() + options.durationMs;
    const done: Rewind[] = [];
    do {
      const rewind = rewinds[(options.seed + done.length) % rewinds.length] ?? rewinds[0];
      await scenario.runThrough(rewind);
      done.push(rewind);
    } while (performance.now() < endMs && scenario.violations.length === 0);
    await scenario.settle();
    scenario.violations.push(...(await cluster.internalErrors()));
    isSound = scenario.violations.length === 0;
    return {
      figures: [{ what: "rewinds", value: done.join(", ") }, ...scenario.figures()],
      violations: scenario.violations,
    };
  } finally {
    if (!isSound)
      options.report(`data is kept in ${[cluster.basePath, ...workplaces.map(({ folder }) => folder)].join(" ")}`);
    for (const workplace of isSound ? workplaces : []) await workplace.close();
    await cluster.destroy({ keepData: !isSound });
  }
}

type Name = "ann" | "bob" | "carl";

/** Ann and Carl each have a folder "Team", and take turns sharing it with Bob. Carl has no computer. */
class Scenario {
  readonly violations: string[] = [];
  readonly #cluster: RewindingCluster;
  readonly #options: SyncOptions;
  readonly #chance: SeededChance;
  readonly #ledger: Ledger = { saved: new Map(), discarded: new Set(), generations: new Map() };
  /** Contents that no computer had when the server went back in time, and those that were reported as lost already. */
  readonly #excused = new Set<Sha1>();
  readonly #sessions: Record<Name, EdgeClient>;
  readonly #computers = { ann: [] as Person[], bob: [] as Person[] };
  #shareChangeCount = 0;

  private constructor(cluster: RewindingCluster, sessions: Record<Name, EdgeClient>, options: SyncOptions) {
    [this.#cluster, this.#sessions, this.#options] = [cluster, sessions, options];
    this.#chance = new SeededChance(options.seed, "rewinds");
  }

  static async open(cluster: RewindingCluster, places: Record<Name, Workplace>, options: SyncOptions) {
    const scenario = new Scenario(
      cluster,
      { ann: places.ann.api, bob: places.bob.api, carl: places.carl.api },
      options,
    );
    for (const owner of ["ann", "bob"] as const)
      for (const program of programs) {
        const name = `${owner}-${program}`;
        const folder = await SyncFolder.open(places[owner], { program, name });
        scenario.#computers[owner].push(
          new Person(name, folder, new SeededChance(options.seed, name), scenario.#ledger),
        );
      }
    for (const { api } of [places.ann, places.bob]) await api.put(unchangingName, Buffer.from("stays"));
    await scenario.#changeShare();
    await scenario.#workEverywhere();
    return scenario;
  }

  get #everyone(): readonly Person[] {
    return [...this.#computers.ann, ...this.#computers.bob];
  }

  /** Saves the server's state, lets everyone work, goes back to that state, and lets everyone work again. */
  async runThrough(rewind: Rewind): Promise<void> {
    this.#options.report(`preparing a ${rewind}`);
    const last = this.#chance.pick(this.#computers.ann);
    const quietFolder = `${unchangingName} ${this.#ledger.saved.size}`;
    await last.save(`${quietFolder}/old`);
    for (let count = 0; count < 2; count++) await last.sync();
    const goBack = await this.#cluster.prepare(rewind);
    await this.#workEverywhere();
    await this.#createSameName();
    if (this.#chance.draw() < 0.5) await this.#changeShare();
    await this.#workEverywhere();
    // After one run, the client still has the ETag that this folder had in the saved state.
    await last.save(`${quietFolder}/new`);
    await last.sync();
    await this.#check(`before the ${rewind}`);
    const local = await this.#localContents();
    for (const content of this.#ledger.saved.keys()) if (!local.has(content)) this.#excused.add(content);

    this.#options.report(`going through the ${rewind}`);
    await goBack();
    await this.#signInAgain();
    await this.#syncEverywhere();
    // A client lists a folder again only when something in it changes, and that is when it used to delete files.
    const { drive } = this.#sessions.ann;
    const parentId = (await drive.getEntry({ path: `/${quietFolder}` })).entry?.entryId ?? 0n;
    await drive.createFolder({ requestId: randomUUID(), parentId, name: "added" });
    await this.#syncEverywhere();
    await this.#check(`after the ${rewind}`);
    await this.#changeShare();
    await this.#check(`after a change of shares that followed the ${rewind}`);
  }

  /** Checks that Ann's computers come to equal the server, so they have uploaded what it had lost. */
  async settle(): Promise<void> {
    const untilMs = performance.now() + settleMsMax;
    for (;;) {
      for (const computer of [...this.#computers.ann, ...this.#computers.ann]) await computer.sync();
      const server = await readTree(this.#sessions.ann, this.#sessions.ann.rootId);
      const unequal: string[] = [];
      for (const computer of this.#computers.ann)
        for (const path of differences(await computer.tree(), server))
          if (path !== "Shared with me/") unequal.push(`${computer.name} and the server differ at ${path}`);
      if (unequal.length === 0) break;
      if (performance.now() > untilMs) return void this.violations.push(...unequal);
      await delay(10_000);
    }
    await this.#check("at the end");
  }

  figures(): FigureReport["figures"] {
    const { saved, discarded } = this.#ledger;
    const requiredCount = [...saved.keys()].filter((one) => !discarded.has(one) && !this.#excused.has(one)).length;
    return [
      { what: "changes of shares", value: String(this.#shareChangeCount) },
      ...this.#everyone.map(({ name, counts }) => ({
        what: `${name}: runs; with an error; conflicted copies`,
        value: `${counts.runs}; ${counts.failedRuns}; ${counts.conflicts}`,
      })),
      { what: "contents saved; required at the end", value: `${saved.size}; ${requiredCount}` },
    ];
  }

  /** Each computer syncs first, because owncloudcmd loses unsent files below a folder that was deleted (docs/guide/devices.md). */
  async #workEverywhere(): Promise<void> {
    for (const computer of this.#chance.shuffle(this.#everyone)) {
      await computer.sync();
      await computer.work();
      await computer.sync();
    }
  }

  async #syncEverywhere(): Promise<void> {
    for (const computer of this.#chance.shuffle(this.#everyone)) await computer.sync();
  }

  /** Both of Ann's computers create the same name, and sync at the same time. */
  async #createSameName(): Promise<void> {
    const name = `same name ${this.#ledger.saved.size}`;
    for (const computer of this.#computers.ann) await computer.save(name);
    await Promise.all(this.#computers.ann.map((computer) => computer.sync()));
  }

  /** Bob's share ends while he has unsent files in it, and the other owner shares a folder of the same name with him. */
  async #changeShare(): Promise<void> {
    const granteeName = this.#sessions.bob.email;
    for (const computer of this.#computers.bob)
      for (const folder of (await computer.folder.names()).filter((name) => /^Shared with me\/[^/]+\/$/.test(name)))
        await computer.save(`${folder}unsent ${this.#ledger.saved.size}`);
    const next = this.#shareChangeCount++ % 2 === 0 ? "ann" : "carl";
    for (const owner of ["ann", "carl"] as const) {
      const { share } = this.#sessions[owner];
      const request = { requestId: randomUUID(), entryId: await this.#teamIdOf(owner) };
      if (owner === next) await share.setShares({ ...request, granteeNames: [granteeName], role: Role.EDITOR });
      else await share.removeShare({ ...request, granteeName }).catch(ignoreNotFound);
    }
    await this.#syncEverywhere();
  }

  /** Ann's computers may have moved or deleted her folder, so it is created if necessary. */
  async #teamIdOf(owner: Name): Promise<bigint> {
    const request = { requestId: randomUUID(), name: "Team", keepExisting: true };
    return (await this.#sessions[owner].drive.createFolder(request)).entry?.entryId ?? 0n;
  }

  async #signInAgain(): Promise<void> {
    const administrator = await signIn(this.#cluster.origin, testUser);
    await administrator.security.confirmSuspended({ all: true });
    for (const name of ["ann", "bob", "carl"] as const) {
      this.#sessions[name] = await signIn(this.#cluster.origin, { ...testUser, email: this.#sessions[name].email });
      await this.#sessions[name].security.confirmSuspended({ all: true });
    }
  }

  async #localContents(): Promise<ReadonlySet<Sha1>> {
    const trees = await Promise.all(this.#everyone.map((computer) => computer.tree()));
    return new Set(trees.flatMap((tree) => [...tree.values()]));
  }

  /** Every content must be on a computer, or on the server as a file, an older version or in the trash. */
  async #check(when: string): Promise<void> {
    const found = new Set(await this.#localContents());
    for (const session of Object.values(this.#sessions))
      for (const content of [
        ...(await readTree(session, session.rootId)).values(),
        ...(await readRecoverable(session, session.rootId)),
      ])
        found.add(content);
    const { saved, discarded } = this.#ledger;
    for (const [content, where] of saved) {
      if (found.has(content) || discarded.has(content) || this.#excused.has(content)) continue;
      this.violations.push(`lost ${when}: ${where}`);
      this.#excused.add(content);
    }
  }
}

function ignoreNotFound(error: unknown): void {
  if (ConnectError.from(error).code !== Code.NotFound) throw error;
}
