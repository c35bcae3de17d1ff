import { decodeUtf8, encodeUtf8, must, roles, sharedWithMeId } from "@holdfast/base";
import type { Caller, Gateway, RequestScope } from "@holdfast/gateway";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { AccessConsent, type Entry } from "@holdfast/proto/model/v1/model";
import type { SeededRandom, SimWorld } from "@holdfast/runtime/sim";
import {
  checkLinearizability,
  HistoryRecorder,
  isPerson,
  listAnswer,
  people,
  sharingModel,
  statAnswer,
  type Person,
  type SharingInput,
} from "@holdfast/tests-linearizability";
import { newLinkToken, tokenSha256 } from "../../../../packages/gateway/src/auth/secrets/token.ts";
import { once } from "../../../../packages/gateway/src/fs/limits/incoming-bytes.ts";
import { Requester } from "../../../../packages/gateway/src/fs/requester.ts";
import { apiOf } from "../../../../packages/gateway/src/testing/calls.ts";
import { simulatedUser } from "../world/process-configs.ts";
import { PatientCaller, type PatientCallerDeps } from "./patient-caller.ts";
import { signInAtLast } from "./session-probe.ts";
import type { WorkloadMeter } from "./workload-meter.ts";

export interface SharingPeopleDeps {
  readonly world: SimWorld;
  readonly meter: WorkloadMeter;
  /** Creates a new client process with this name. */
  readonly callerDeps: (name: string) => PatientCallerDeps;
  /** How long the people work. Their steps are spread over this time. */
  readonly spanMs: number;
  /** Maximum number of steps of each person. */
  readonly stepsMax: number;
}

/** The average number of steps for each person. */
const stepsInSpan = 10;
/** A lock without a timeout lasts longer than this. */
const lockedMsMin = 80 * 60_000;
const checkStepsMax = 200_000;
const onConflict = ConflictPolicy.REPLACE;

/** Ann owns /top/inner/file and /beside. Only `inner` is moved or deleted, so the model covers every operation. */
const opening: readonly SharingInput[] = [
  { by: "ann", kind: "create", key: "ann", made: "top" },
  { by: "ann", kind: "create", key: "ann", made: "beside" },
  { by: "ann", kind: "create", key: "top", made: "inner" },
  { by: "ann", kind: "create", key: "inner", made: "file", content: "first" },
  { by: "ann", kind: "share", key: "top", person: "bob", role: roles.manager },
  { by: "ann", kind: "share", key: "top", person: "cy", role: roles.editor },
  { by: "ann", kind: "link", key: "top", made: "link", isUploadOnly: false },
];

/**
 * Simulates three people and a link's visitor, who share, revoke, restrict, lock, read and write concurrently
 * through all gateways. Their history must be linearizable, so any request after an acknowledged revocation or
 * lock must be refused.
 */
export class SharingPeople {
  stepCount = 0;
  readonly #deps: SharingPeopleDeps;
  readonly #recorder = new HistoryRecorder<SharingInput, string>();
  readonly #callers = new Map<string, Caller>();
  readonly #entryIds = new Map<string, bigint>();
  readonly #tokens = new Map<string, string>();
  /** The links that were created and acknowledged, oldest first. */
  readonly #linkIds = new Map<string, bigint>();
  /** The locks that anyone has requested, oldest first. */
  readonly #lockTokens: string[] = [];
  #madeCount = 0;
  #isWanted = true;
  #mayLock = false;

  constructor(deps: SharingPeopleDeps) {
    this.#deps = deps;
  }

  /** Creates the accounts and their initial shares. */
  async setUp(administrator: Caller): Promise<void> {
    const deps = this.#deps.callerDeps("sharing");
    const patient = new PatientCaller(deps);
    for (const person of people) {
      const account = { email: `${person}@example.org`, password: simulatedUser.password };
      await patient.call((gateway, scope) => apiOf(gateway, administrator, scope).createUser(account));
      const { caller } = await signInAtLast(patient, deps, account);
      this.#callers.set(person, caller);
      this.#entryIds.set(person, caller.rootEntryId);
    }
    for (const input of opening) await this.#record(patient, input, deps.random);
  }

  /** Runs until `finish` is called and the current steps are complete. */
  async run(): Promise<void> {
    const { callerDeps, spanMs, stepsMax } = this.#deps;
    const runOne = async (who: Person | "visitor"): Promise<void> => {
      const deps = callerDeps(who);
      const { process, random } = deps;
      const patient = new PatientCaller(deps);
      for (let count = 0; this.#isWanted && count < stepsMax; count++, this.stepCount++) {
        await this.#record(patient, this.#draw(who, random), random);
        await process.timers.sleep(random.between(1, (2 * spanMs) / stepsInSpan));
      }
    };
    await Promise.all([...people, "visitor" as const].map(runOne));
  }

  /** Disables locking if a clock jump in this run could make a lock expire, because locks never expire in the model. */
  expectClockJumps(jumpsMs: readonly number[]): void {
    this.#mayLock = jumpsMs.reduce((sumMs, byMs) => sumMs + Math.max(0, byMs), 0) < lockedMsMin;
  }

  finish(): void {
    this.#isWanted = false;
  }

  /** Everybody reads once more, so that no change goes unobserved. */
  async verifyAll(): Promise<void> {
    const deps = this.#deps.callerDeps("last look");
    const patient = new PatientCaller(deps);
    for (const by of [...people, ...this.#linkIds.keys()])
      for (const kind of ["stat", "read"] as const) await this.#record(patient, { by, kind, key: "file" }, deps.random);
  }

  /** Describes why the history is not linearizable; undefined if it is, or if the check would take too long. */
  findViolation(): string | undefined {
    const verdict = checkLinearizability(sharingModel, this.#recorder.history(), { stepsMax: checkStepsMax });
    return verdict.kind === "notLinearizable" ? `not linearizable: ${verdict.report}` : undefined;
  }

  #draw(by: Person | "visitor", random: SeededRandom): SharingInput {
    const pick = <T>(...all: readonly T[]): T => all[random.integer(all.length)] as T;
    const link = pick(...[...this.#linkIds.keys()].slice(-2));
    const kind = pick("stat", "read");
    if (by === "visitor") return { by: link, kind, key: "file" };
    const made = `${by}-${this.#madeCount++}`;
    const [key, person] = [pick("top", "top", "inner", "file"), pick<Person>("bob", "cy")];
    const aboutLocks: readonly SharingInput[] = [
      { by, kind: "lock", key: "file", made, isShared: false, isDeep: false },
      { by, kind: "lock", key, made, isShared: random.chance(0.5), isDeep: true },
      { by, kind: "unlock", key: "file", token: this.#lockTokens.findLast((one) => one.startsWith(by)) ?? "" },
      { by, kind: "breakLocks", key: "file" },
    ];
    const ofEverybody: readonly SharingInput[] = [
      { by, kind: "write", key: "file", content: made, hasTokens: random.chance(0.5) },
      ...(this.#mayLock ? [pick(...aboutLocks)] : []),
      { by, kind: "share", key, person, role: pick(roles.viewer, roles.editor, roles.manager) },
      { by, kind: "unshare", key, person },
      { by, kind: "restrict", key: "inner", isOn: random.chance(0.6) },
      { by, kind: pick("trash", "restore", "restore"), key: "inner", hasTokens: true },
    ];
    if (by !== "ann")
      return random.chance(0.5)
        ? pick(...ofEverybody)
        : pick<SharingInput>({ by, kind, key: "file" }, { by, kind: pick("listReceived", "listTrash") });
    return pick<SharingInput>(
      ...ofEverybody,
      { by, kind: "unshare", key: "top", person },
      { by, kind: "move", key: "inner", target: pick("top", "top", "beside"), made, keepsName: true },
      random.chance(0.5) ? { by, kind: "unlink", link } : { by, kind: "link", key, made, isUploadOnly: false },
    );
  }

  async #record(patient: PatientCaller, input: SharingInput, random: SeededRandom): Promise<void> {
    const { world, meter } = this.#deps;
    if (input.kind === "link") this.#tokens.set(input.made, newLinkToken(random));
    if (input.kind === "lock") this.#lockTokens.push(input.made);
    const lockTokens = input.hasTokens === true ? [...this.#lockTokens] : [];
    const operation = { process: input.by, key: "sharing", invokeAt: world.nowMs(), input };
    const open = this.#recorder.begin(operation);
    const done = meter.begin(
      isPerson(input.by) ? input.by : "visitor",
      `sharing: ${Object.values(input).slice(1).join(" ")}`,
      0,
    );
    let attemptCount = 0;
    const outcome = await patient.call((gateway, scope) => {
      attemptCount++;
      return this.#execute(input, gateway, { ...scope, lockTokens });
    });
    done(outcome.kind);
    if (outcome.kind === "done") return this.#recorder.end(open, outcome.value, world.nowMs());
    const { kind } = outcome.error;
    const isTold = isPerson(input.by) && (kind === "notFound" || kind === "denied" || kind === "locked");
    this.#recorder.end(open, isTold ? kind : "refused", world.nowMs());
    // The cluster does not remember refusals, so an attempt that the client has abandoned may still arrive and succeed.
    if (attemptCount > 1) this.#recorder.begin({ ...operation });
  }

  async #execute(input: SharingInput, gateway: Gateway, scope: RequestScope): Promise<string> {
    const caller = this.#callers.get(input.by) ?? (await this.#visit(input.by, gateway, scope));
    const [files, api] = [gateway.files(caller, scope), apiOf(gateway, caller, scope)];
    const { execute } = new Requester(gateway.masters, caller, scope);
    const id = "key" in input ? this.#idOf(input.key) : BigInt(sharedWithMeId);
    const granteeId = ("person" in input && this.#callers.get(input.person)?.userId) || 0n;
    const write = (parentId: bigint, name: string, content: string) =>
      files.write({ parent: { id: parentId }, name }, { source: once(encodeUtf8(content)) }, { onConflict });
    if (input.kind === "stat") {
      const { entry, ancestors } = await files.stat({ id });
      const shown = ancestors.slice(ancestors.findIndex(({ entryId }) => Number(entryId) === sharedWithMeId) + 1);
      return statAnswer(
        entry.role ?? (isPerson(input.by) ? roles.owner : roles.viewer),
        this.#keysOf([...shown, entry]),
      );
    }
    if (input.kind === "read") {
      const file = await files.open({ id });
      let content = "";
      for await (const part of file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, scope))
        content += decodeUtf8(part);
      return content;
    }
    if (input.kind === "listReceived") return listAnswer(this.#keysOf((await files.listPage({ id })).entries));
    if (input.kind === "listTrash") return listAnswer(this.#keysOf((await api.listTrash({})).entries));
    if (input.kind === "create") {
      const { made, content } = input;
      const created = content === undefined ? files.mkdir({ parent: { id }, name: made }) : write(id, made, content);
      this.#entryIds.set(made, (await created).entryId);
    } else if (input.kind === "link") {
      const token = tokenSha256(this.#tokens.get(input.made) ?? "");
      const { outcome } = await execute("createLink", { entryId: id, tokenSha256: token });
      this.#linkIds.set(input.made, outcome?.linkId ?? 0n);
    } else if (input.kind === "write") await write(this.#idOf("inner"), input.key, input.content);
    else if (input.kind === "move")
      await files.move({ id }, { parent: { id: this.#idOf(input.target) } }, { isMovedLocally: true });
    else if (input.kind === "trash") await files.remove({ id });
    else if (input.kind === "restore") await api.restoreEntry({ entryId: id, consent: AccessConsent.PUBLIC });
    else if (input.kind === "share") await api.setShares({ entryId: id, granteeIds: [granteeId], role: input.role });
    else if (input.kind === "unshare") await api.removeShare({ entryId: id, granteeId });
    else if (input.kind === "restrict") await api.setRestriction({ entryId: id, isOn: input.isOn });
    else if (input.kind === "unlink") await execute("removeLink", { linkId: this.#linkIds.get(input.link) ?? 0n });
    else if (input.kind === "lock")
      await execute("lockEntry", { entryId: id, token: input.made, isShared: input.isShared, isDeep: input.isDeep });
    else if (input.kind === "unlock") await files.locks.unlock({ id }, input.token);
    else if (input.kind === "breakLocks") await execute("breakLocks", { entryId: id });
    else throw new Error(`nobody here does "${input.kind}"`);
    return "done";
  }

  async #visit(link: string, gateway: Gateway, scope: RequestScope): Promise<Caller> {
    const request = {
      token: this.#tokens.get(link) ?? "",
      cookie: undefined,
      password: "",
      ip: "10.0.0.98",
      client: "",
    };
    return must((await gateway.linkVisits.open(request, scope)).caller, "the link has no password");
  }

  #idOf(key: string): bigint {
    return must(this.#entryIds.get(key), "only known entries are named");
  }

  #keysOf(entries: readonly Entry[]): readonly string[] {
    return entries.map(
      ({ entryId }) => [...this.#entryIds].find(([, id]) => id === entryId)?.[0] ?? `entry ${entryId}`,
    );
  }
}
