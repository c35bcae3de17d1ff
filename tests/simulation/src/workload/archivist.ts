import { Readable } from "node:stream";
import { create } from "@bufbuild/protobuf";
import type { Caller } from "@holdfast/gateway";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { FleetCommandSchema } from "@holdfast/proto/fleet/v1/fleet";
import { Person } from "../rewind/person.ts";
import { PatientCaller, type PatientCallerDeps } from "./patient-caller.ts";
import type { WorkloadMeter } from "./workload-meter.ts";

export interface ArchivistDeps extends PatientCallerDeps {
  readonly meter: WorkloadMeter;
  /** How long the archivist works. The steps are spread over this time. */
  readonly spanMs: number;
  readonly stepsMax: number;
  readonly chunkSizeBytes: number;
  readonly hasStripes: () => boolean;
}

const stepsInSpan = 8;
const firstFileCount = 4;
/** How long the faults wait for the first stripe. */
const stripingMsMax = 2000;
const pollMs = 20;
const stepKinds = ["change the class", "change the class", "write", "copy", "purge", "rewind", "read"] as const;
const classes = ["parity-1", "parity-1", "parity-2", "parity-2", "replicas-2", "replicas-3"] as const;

/**
 * The part of a random run in which an administrator changes the storage class in both directions, and meanwhile writes,
 * copies, deletes and rewinds files that are large enough for stripes.
 */
export class Archivist {
  stepCount = 0;
  readonly #deps: ArchivistDeps;
  readonly #caller: Caller;
  readonly #person: Person;
  /** The content that each file in the folder must have. */
  readonly #files = new Map<string, Uint8Array>();
  #nameCount = 0;
  #folderId = 0n;
  #isWanted = true;
  #areClocksRight = true;

  constructor(deps: ArchivistDeps, administrator: Caller) {
    [this.#deps, this.#caller, this.#person] = [deps, administrator, new Person(deps, administrator)];
  }

  /** Stores some files and chooses a parity class. In most runs, it also waits until the first stripe is sealed. */
  async setUp(): Promise<void> {
    const { process, random, hasStripes } = this.#deps;
    this.#folderId = await this.#person.createFolder("archive");
    for (let count = 0; count < firstFileCount; count++) await this.#write(this.#newName());
    await this.#setClass(random.pick(["parity-1", "parity-2"]));
    const waitMs = random.chance(0.75) ? stripingMsMax : 0;
    for (let waitedMs = 0; waitedMs < waitMs && !hasStripes(); waitedMs += pollMs) await process.timers.sleep(pollMs);
  }

  /** If the masters' clocks differ, a date no longer identifies one state, so nothing is rewound. */
  expectWrongClocks(): void {
    this.#areClocksRight = false;
  }

  /** Runs until `finish` is called and the current step is complete. */
  async run(): Promise<void> {
    const { process, random, meter, spanMs, stepsMax } = this.#deps;
    for (; this.#isWanted && this.stepCount < stepsMax; this.stepCount++) {
      await process.timers.sleep(random.between(1, (2 * spanMs) / stepsInSpan));
      const kind = random.pick(stepKinds);
      const done = meter.begin("archivist", kind, 0);
      await this.#step(kind);
      done("done");
    }
  }

  finish(): void {
    this.#isWanted = false;
  }

  /** Checks that the folder has exactly the expected files, and reads them all. */
  async verifyAll(): Promise<void> {
    const { entries } = await this.#person.call((_, files) => files.listPage({ id: this.#folderId }, { limit: 1000 }));
    const [found, expected] = [entries.map(({ name }) => name).sort(), [...this.#files.keys()].sort()];
    if (found.join() !== expected.join())
      this.#deps.report(`the archive has ${found.join()} instead of ${expected.join()}`);
    for (const [name, bytes] of this.#files) await this.#verify(name, bytes);
  }

  async #step(kind: (typeof stepKinds)[number]): Promise<void> {
    const { random } = this.#deps;
    if (kind === "change the class") return this.#setClass(random.pick(classes));
    if (kind === "write" || this.#files.size === 0) return this.#write(this.#newName());
    const [name, bytes] = random.pick([...this.#files]);
    const path = `/archive/${name}`;
    if (kind === "copy") {
      const copyName = this.#newName();
      await this.#person.call((_, files) => files.copy({ path }, { name: copyName }));
      this.#files.set(copyName, bytes);
    } else if (kind === "purge") {
      await this.#person.call((_, files) => files.remove({ path }, { isPermanent: true }));
      this.#files.delete(name);
    } else if (kind === "rewind" && this.#areClocksRight) {
      const fromMs = await this.#person.takeDate();
      await this.#deps.process.timers.sleep(2);
      await (random.chance(0.5) ? this.#write(name) : this.#person.call((_, files) => files.remove({ path })));
      await this.#person.awaitRewind(await this.#person.startRewind({ entryId: this.#folderId, fromMs }));
      this.#files.set(name, bytes);
    } else await this.#verify(name, bytes);
  }

  /** Marks a node that will not return as failed. Until then, the members of stripes keep their surplus replicas. */
  async giveUp(nodeId: number): Promise<void> {
    const command = create(FleetCommandSchema, { command: { case: "failNode", value: { nodeId } } });
    await new PatientCaller(this.#deps).call(({ fleet }, scope) => fleet.change(this.#caller, command, scope));
  }

  /** The class is refused if too many nodes are being drained, which is legitimate. */
  async #setClass(storageClass: string): Promise<void> {
    const command = create(FleetCommandSchema, {
      command: { case: "setStorageClass", value: { storageClass, isImmediate: true } },
    });
    await new PatientCaller(this.#deps).call(({ fleet }, scope) => fleet.change(this.#caller, command, scope));
  }

  async #write(name: string): Promise<void> {
    const { random, chunkSizeBytes } = this.#deps;
    const bytes = random.bytes(Math.round(random.between(1.3, 2) * chunkSizeBytes));
    await this.#person.call((_, files) => {
      const body = { source: Readable.from([bytes]), lengthBytes: bytes.length };
      return files.write({ parent: { id: this.#folderId }, name }, body, { onConflict: ConflictPolicy.REPLACE });
    });
    this.#files.set(name, bytes);
  }

  async #verify(name: string, bytes: Uint8Array): Promise<void> {
    const parts = await this.#person.call(async (_, files, scope) => {
      const file = await files.open({ path: `/archive/${name}` });
      const read: Uint8Array[] = [];
      for await (const part of file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, scope))
        read.push(part.slice());
      return read;
    });
    if (!Buffer.concat(parts).equals(bytes)) this.#deps.report(`${name} in the archive was read with wrong bytes`);
  }

  #newName(): string {
    return `file-${this.#nameCount++}`;
  }
}
