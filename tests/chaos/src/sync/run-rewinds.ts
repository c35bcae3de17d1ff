/**
 * In this scenario, two people sync all their files with both nextcloudcmd and owncloudcmd. Meanwhile, shares change
 * and the server is restored, recovered and rolled back. No content may be lost unless a person overwrote or deleted
 * it, and no file may reach someone it was not shared with. The scenario also includes two computers on which every
 * sync fails.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { Code, ConnectError } from "@connectrpc/connect";
import { Role } from "@holdfast/proto/model/v1/model";
import { SyncFolder, Workplace } from "@holdfast/tests-conformance";
import { type EdgeClient, signIn, testUser } from "@holdfast/tests-harness";
import type { FigureReport } from "../figures/figure.ts";
import { SeededChance } from "../workload/seeded-chance.ts";
import { FailingComputer } from "./failing-computer.ts";
import { differences, type Sha1 } from "./judge.ts";
import { Person, unchangingName, type Ledger } from "./person.ts";
import { reconnectAfterRewind } from "./reconnect.ts";
import { RewindingCluster, rewinds, type Rewind } from "./rewinding-cluster.ts";
import type { SyncOptions } from "./run-sync.ts";
import { readRecoverable, readTree } from "./server-contents.ts";

const programs = ["nextcloudcmd", "owncloudcmd"] as const;
/**
 * How long the folders may take to match the server. The limit is generous because the clients skip a file for 25 s
 * after it fails to sync.
 */
const settleMsMax = 90_000;

/**
 * Repeatedly returns the server to an earlier state until the time is up, and does so at least once. The seed
 * determines which method is used first.
 */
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
    for (const program of programs) {
      const workplace = await Workplace.open(drive);
      workplaces.push(workplace);
      scenario.failingComputers.push(await FailingComputer.open(workplace, program));
    }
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
      reached: `${done.length} rewinds`,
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
  readonly failingComputers: FailingComputer[] = [];
  readonly #cluster: RewindingCluster;
  readonly #options: SyncOptions;
  readonly #chance: SeededChance;
  readonly #ledger: Ledger = { saved: new Map(), discarded: new Set(), generations: new Map() };
  /**
   * The contents whose loss is not reported, either because no computer had them when the server was rewound or because
   * their loss has already been reported.
   */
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
        await folder.reconnect(places[owner].api);
        scenario.#computers[owner].push(
          new Person(name, folder, new SeededChance(options.seed, name), scenario.#ledger),
        );
      }
    for (const { api } of [places.ann, places.bob]) await api.put(unchangingName, Buffer.from("stays"));
    // Sync three times, because the server needs three runs to see that a long first sync had no errors. Otherwise the
    // server would pause the client even after a start from a current copy.
    for (let count = 0; count < 3; count++) await scenario.#syncEverywhere();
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
    const [folderName, fileName] = [`${quietFolder} was a folder`, `${quietFolder} was a file`];
    for (const name of [`${folderName}/draft`, fileName]) await last.save(name);
    for (let count = 0; count < 2; count++) await last.sync();
    const goBack = await this.#cluster.prepare(rewind);
    // A client with an old journal deletes the new file when the folder of the same name returns.
    for (const name of [folderName, fileName]) await last.swapKind(name);
    for (let count = 0; count < 2; count++) await last.sync();
    await this.#workEverywhere();
    await this.#createSameName();
    for (const computer of this.failingComputers) await computer.work();
    if (this.#chance.draw() < 0.5) await this.#changeShare();
    await this.#workEverywhere();
    const lostName = await this.#shareFolderToLose();
    // After one run, the client still has the ETag that this folder had in the saved state.
    await last.save(`${quietFolder}/new`);
    await last.sync();
    await this.#check(`before the ${rewind}`);
    const local = await this.#localContents();
    for (const content of this.#ledger.saved.keys()) if (!local.has(content)) this.#excused.add(content);

    this.#options.report(`going through the ${rewind}`);
    await goBack();
    await this.#signInAgain();
    for (const computer of this.failingComputers)
      this.violations.push(...(await computer.checkAfterRewind(await this.#confirmAs(computer.email))));
    await this.#shareWithBob("carl", lostName);
    for (const owner of ["ann", "bob"] as const)
      for (const computer of this.#computers[owner])
        this.violations.push(...(await reconnectAfterRewind(computer, this.#sessions[owner], rewind)));
    await this.#syncEverywhere();
    // Change something in the folder, because a client lists a folder again only after a change. A client that wrongly
    // deletes files does so after that listing.
    const { drive } = this.#sessions.ann;
    const parentId = (await drive.getEntry({ path: `/${quietFolder}` })).entry?.entryId ?? 0n;
    await drive.createFolder({ requestId: randomUUID(), parentId, name: "added" });
    await this.#syncEverywhere();
    await this.#check(`after the ${rewind}`);
    await this.#checkNothingLeaked(lostName);
    await this.#changeShare();
    await this.#check(`after a change of shares that followed the ${rewind}`);
  }

  /**
   * Checks that Ann's computers eventually match the server. A match shows that the computers have uploaded the lost
   * files again.
   */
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

  /**
   * Lets everyone change files. Each computer syncs first, because owncloudcmd loses files that it has not uploaded yet
   * if another computer deletes their folder (docs/how-to/connect-devices.md). `#changeShare` deliberately ends a share
   * without such a sync.
   */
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

  /** Creates an item with the same name on both of Ann's computers, and then syncs both at the same time. */
  async #createSameName(): Promise<void> {
    const name = `same name ${this.#ledger.saved.size}`;
    for (const computer of this.#computers.ann) await computer.save(name);
    await Promise.all(this.#computers.ann.map((computer) => computer.sync()));
  }

  /**
   * Ends Bob's share while it contains files that he has not uploaded yet. The other owner then shares a folder of the
   * same name with him.
   */
  async #changeShare(): Promise<void> {
    const granteeName = this.#sessions.bob.email;
    for (const computer of this.#computers.bob)
      for (const share of (await computer.folder.names()).filter((name) => /^Shared with me\/Team[^/]*\/$/.test(name)))
        await computer.save(
          `${share}${this.#chance.pick(["", "drafts/", "drafts/"])}unsent ${this.#ledger.saved.size}`,
        );
    const next = this.#shareChangeCount++ % 2 === 0 ? "ann" : "carl";
    for (const owner of ["ann", "carl"] as const) {
      const { share } = this.#sessions[owner];
      const request = { requestId: randomUUID(), entryId: await this.#folderIdOf(owner, "Team") };
      if (owner === next) await this.#shareWithBob(owner, "Team");
      else await share.removeShare({ ...request, granteeName }).catch(ignoreNotFound);
    }
    await this.#syncEverywhere();
  }

  /**
   * Makes Ann share a new folder and Bob save files in it, and returns the folder's name. Most rewinds remove this
   * folder from the server.
   */
  async #shareFolderToLose(): Promise<string> {
    const name = `Private ${this.#ledger.saved.size}`;
    await this.#shareWithBob("ann", name);
    for (const computer of this.#computers.bob) {
      await computer.sync();
      for (const path of await computer.folder.names())
        if (path.startsWith(`Shared with me/${name}`) && path.split("/").length === 3 && path.endsWith("/"))
          await computer.save(`${path}secret of ${computer.name}`);
    }
    return name;
  }

  /**
   * Checks that Bob's files for Ann have not ended up in Carl's shared folder, which has the same name as Ann's lost
   * folder.
   */
  async #checkNothingLeaked(name: string): Promise<void> {
    for (const path of (await readTree(this.#sessions.carl, await this.#folderIdOf("carl", name))).keys())
      if (path.startsWith("secret")) this.violations.push(`"${path}" was uploaded into a stranger's share`);
  }

  async #shareWithBob(owner: Name, name: string): Promise<void> {
    const entryId = await this.#folderIdOf(owner, name);
    const { drive, share } = this.#sessions[owner];
    await drive.createFolder({ requestId: randomUUID(), parentId: entryId, name: "drafts", keepExisting: true });
    const granteeNames = [this.#sessions.bob.email];
    await share.setShares({ requestId: randomUUID(), entryId, granteeNames, role: Role.EDITOR });
  }

  /**
   * Returns the id of an owner's folder. The folder is created if it is missing, because Ann's computers may have moved
   * or deleted it.
   */
  async #folderIdOf(owner: Name, name: string): Promise<bigint> {
    const request = { requestId: randomUUID(), name, keepExisting: true };
    return (await this.#sessions[owner].drive.createFolder(request)).entry?.entryId ?? 0n;
  }

  async #signInAgain(): Promise<void> {
    // The administrator confirms the other accounts first.
    await this.#confirmAs(testUser.email);
    for (const name of ["ann", "bob", "carl"] as const)
      this.#sessions[name] = await this.#confirmAs(this.#sessions[name].email);
  }

  /** Signs in, and confirms the account's suspended app passwords. */
  async #confirmAs(email: string): Promise<EdgeClient> {
    const session = await signIn(this.#cluster.origin, { ...testUser, email });
    await session.security.confirmSuspended({ all: true });
    return session;
  }

  async #localContents(): Promise<ReadonlySet<Sha1>> {
    const trees = await Promise.all(this.#everyone.map((computer) => computer.tree()));
    return new Set(trees.flatMap((tree) => [...tree.values()]));
  }

  /**
   * Checks that all saved content is either on a computer or on the server, where it may be a file, an older version or
   * an item in the trash.
   */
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
