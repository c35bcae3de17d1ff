/** The people and devices of the rewind tests, who use the public API. */
import type { MessageInitShape } from "@bufbuild/protobuf";
import { deviceIdOf, must, toHex } from "@holdfast/base";
import type { Caller, RequestScope } from "@holdfast/gateway";
import { type Rewind, RewindState, type RewindTermsSchema } from "@holdfast/proto/rewind/v1/model";
import type { FileSystem } from "../../../../packages/gateway/src/fs/file-system.ts";
import { type Api, apiOf } from "../../../../packages/gateway/src/testing/calls.ts";
import { type Outcome, PatientCaller, type PatientCallerDeps } from "../workload/patient-caller.ts";
import { signInAtLast } from "../workload/session-probe.ts";
import { simulatedUser } from "../world/process-configs.ts";

export type Work<T> = (api: Api, files: FileSystem, scope: RequestScope) => Promise<T>;
export type Terms = MessageInitShape<typeof RewindTermsSchema>;

const pollMs = 40;

/** A session or an app password, whose requests are retried until they are answered. */
export class Person {
  caller: Caller;
  readonly #deps: PatientCallerDeps;
  readonly #patient: PatientCaller;
  #markerCount = 0;

  constructor(deps: PatientCallerDeps, caller: Caller) {
    [this.#deps, this.caller, this.#patient] = [deps, caller, new PatientCaller(deps)];
  }

  /** Selects the changes that were made with this app password. */
  get changer(): { readonly userId: bigint; readonly deviceId: bigint } {
    return { userId: this.caller.userId, deviceId: BigInt(deviceIdOf(this.caller.tokenSha256)) };
  }

  attempt<T>(work: Work<T>, lockTokens: readonly string[] = []): Promise<Outcome<T>> {
    const { caller } = this;
    return this.#patient.call((gateway, request) => {
      const scope = { ...request, lockTokens };
      return work(apiOf(gateway, caller, scope), gateway.files(caller, scope), scope);
    });
  }

  /** Sends a request like `attempt`, but throws if it is refused. */
  async call<T>(work: Work<T>): Promise<T> {
    return valueOf(await this.attempt(work));
  }

  /** Creates an account and signs in. Only an administrator can do this. */
  async addAccount(name: string): Promise<Person> {
    const account = { email: `${name}@example.org`, password: simulatedUser.password };
    await this.call((api) => api.createUser(account));
    return new Person(this.#deps, (await signInAtLast(this.#patient, this.#deps, account)).caller);
  }

  /** Replaces the session of an account that `addAccount` has created. A session lasts 30 days. */
  async signInAgain(): Promise<void> {
    const account = { email: this.caller.email, password: simulatedUser.password };
    this.caller = (await signInAtLast(this.#patient, this.#deps, account)).caller;
  }

  /** Creates an app password that may not delete permanently. */
  async addDevice(): Promise<Person> {
    const request = { isReadOnly: false, folderId: 0n, lifetimeMs: 0n };
    // Each attempt generates another password, so a retry needs its own name and request id.
    const created = await this.#patient.call(async ({ appPasswords, sessions }, scope) => {
      const requestId = toHex(this.#deps.random.bytes(16));
      const password = await appPasswords.create(this.caller, { ...request, name: requestId }, { ...scope, requestId });
      return sessions.authenticate(password, scope);
    });
    return new Person(this.#deps, valueOf(created));
  }

  async createFolder(name: string, parentId = 0n): Promise<bigint> {
    return (await this.call((_, files) => files.mkdir({ parent: { id: parentId }, name }))).entryId;
  }

  /** Returns the leader's date, after all earlier changes. It creates a folder in the root folder to learn the date. */
  async takeDate(): Promise<bigint> {
    await this.#deps.process.timers.sleep(2);
    const name = `marker ${this.#markerCount++}`;
    return (await this.call((_, files) => files.mkdir({ parent: { id: 0n }, name }))).createdAtMs;
  }

  async startRewind(terms: Terms): Promise<bigint> {
    return (await this.call((api) => api.startRewind({ terms }))).rewindId;
  }

  async startUndo(rewindId: bigint): Promise<bigint> {
    return (await this.call((api) => api.undoRewind({ rewindId }))).rewindId;
  }

  /** Waits until a rewind has ended, or until it meets the condition. */
  async awaitRewind(rewindId: bigint, isEnough: (rewind: Rewind) => boolean = () => false): Promise<Rewind> {
    for (;;) {
      const rewind = must(
        (await this.call((api) => api.getRewind({ rewindId }))).rewind,
        "the rewind is in the answer",
      );
      if (rewind.state !== RewindState.RUNNING || isEnough(rewind)) return rewind;
      await this.#deps.process.timers.sleep(pollMs);
    }
  }
}

/** Returns the answer to a request, or throws its refusal. */
export function valueOf<T>(outcome: Outcome<T>): T {
  if (outcome.kind === "refused") throw outcome.error;
  return outcome.value;
}
