import { createHash } from "node:crypto";
import { type HoldfastError, toHex } from "@holdfast/base";
import type { Caller, Gateway, RequestScope } from "@holdfast/gateway";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { type Content, ModelDrive } from "./model-drive.ts";
import { type Outcome, PatientCaller, type PatientCallerDeps } from "./patient-caller.ts";
import type { SharedNames } from "./shared-names.ts";
import type { WorkloadMeter } from "./workload-meter.ts";

export interface SimulatedClientDeps extends PatientCallerDeps {
  readonly label: string;
  readonly caller: Caller;
  readonly chunkSizeBytes: number;
  readonly pauseMsMax: number;
  /** Names that all clients use. */
  readonly shared: SharedNames;
  readonly meter: WorkloadMeter;
  /** Maximum number of steps. */
  readonly stepsMax: number;
}

type Files = ReturnType<Gateway["files"]>;

const top = { id: 0n };
const namesMax = 6;
const packedBytes = 1200;
const stagedBytes = 4100;
const sharedNames = ["s-0", "s-1"] as const;

/**
 * A client that performs one file operation at a time: creating, replacing, uploading in parts, copying, renaming,
 * deleting or reading. The result of every read is compared with a model. Operations on shared names are recorded in a
 * history.
 */
export class SimulatedClient {
  readonly model = new ModelDrive();
  stepCount = 0;
  readonly #deps: SimulatedClientDeps;
  readonly #patient: PatientCaller;
  #isWanted = true;
  #nextName = 0;

  constructor(deps: SimulatedClientDeps) {
    this.#deps = deps;
    this.#patient = new PatientCaller(deps);
  }

  /** Runs until `finish` is called and the current step is complete. */
  async run(): Promise<void> {
    const { process, random, pauseMsMax, stepsMax } = this.#deps;
    while (this.#isWanted && this.stepCount < stepsMax) {
      await this.#step();
      this.stepCount++;
      await process.timers.sleep(random.between(1, pauseMsMax));
    }
  }

  finish(): void {
    this.#isWanted = false;
  }

  /** Reads all files and reports differences from the model. */
  async verifyAll(): Promise<void> {
    for (const name of this.model.allNames()) await this.#verify(name);
    for (const name of sharedNames) await this.#readShared(name);
  }

  /** Uploads a new file and reads it back. */
  async writeAndRead(): Promise<void> {
    const name = this.#newName();
    await this.#write(name, ConflictPolicy.FAIL);
    await this.#verify(name);
  }

  async #step(): Promise<void> {
    const { random } = this.#deps;
    if (random.chance(0.3)) return this.#stepShared(sharedNames[random.integer(sharedNames.length)] ?? "s-0");
    if (random.chance(0.08)) return this.#writeSeries();
    const names = this.model.names();
    const name = names[random.integer(Math.max(1, names.length))];
    const choice = random.fraction();
    if (name === undefined || (choice < 0.35 && names.length < namesMax)) {
      if (random.chance(0.25)) await this.#upload(this.#newName());
      else await this.#write(this.#newName(), ConflictPolicy.FAIL);
    } else if (choice >= 0.45 && choice < 0.5) await this.#saveAsProgram(name);
    else if (choice < 0.5) await this.#write(name, ConflictPolicy.REPLACE);
    else if (choice < 0.53) await this.#writeTogether();
    else if (choice < 0.6) await this.#copy(name);
    else if (choice < 0.75) await this.#verify(name);
    else if (choice < 0.85) await this.#rename(name);
    else await this.#remove(name, choice < 0.93);
  }

  async #stepShared(name: string): Promise<void> {
    const choice = this.#deps.random.fraction();
    if (choice < 0.35) await this.#writeShared(name);
    else if (choice < 0.85) await this.#readShared(name);
    else await this.#removeShared(name);
  }

  async #write(name: string, conflict: ConflictPolicy, bytes = this.#draw()): Promise<void> {
    const { caller } = this.#deps;
    this.model.begin(new Map([[name, sha256(bytes)]]));
    await this.#change(`write ${name}`, bytes.length, (gateway, scope) =>
      gateway.files(caller, scope).write({ parent: top, name }, bodyOf(bytes), { onConflict: conflict }),
    );
  }

  /**
   * Saves a file as a text editor would. It renames the file to a backup, writes a new file, deletes the backup, and
   * sets a modification time and a property.
   */
  async #saveAsProgram(name: string): Promise<void> {
    const { caller, random, report } = this.#deps;
    const before = await this.#find(name);
    if (before === undefined) return;
    const [backup, bytes, saving] = [`${name}~`, this.#draw(), { isSaving: true }];
    const step = (what: string, effects: [string, Content][], work: (files: Files) => Promise<unknown>) => {
      this.model.begin(new Map(effects));
      return this.#change(`${what} ${name}`, 0, (gateway, scope) => work(gateway.files(caller, scope)));
    };
    const moved: [string, Content][] = [
      [name, undefined],
      [backup, toHex(before.sha256)],
    ];
    await step("back up", moved, (files) => files.move({ path: `/${name}` }, { name: backup }, saving));
    await step("save", [[name, sha256(bytes)]], (files) => files.write({ parent: top, name }, bodyOf(bytes), saving));
    await this.#verify(backup);
    await step("delete the backup of", [[backup, undefined]], (files) => files.remove({ path: `/${backup}` }, saving));
    const modifiedAtMs = BigInt(1 + random.integer(1_000_000));
    const properties = [{ namespace: "", name: "mark", value: "saved" }];
    await step("set attributes of", [], (files) =>
      files.setAttributes({ path: `/${name}` }, { modifiedAtMs, properties }),
    );
    const after = await this.#find(name);
    if (after?.modifiedAtMs !== modifiedAtMs || after.hasProperties !== true) report(`${name} has lost its attributes`);
  }

  /** Uploads in parts. The file must not be visible before the commit. */
  async #upload(name: string): Promise<void> {
    const { caller, random } = this.#deps;
    const bytes = this.#draw(1);
    const uploadId = toHex(random.bytes(16));
    const upload = { uploadId, sizeBytes: BigInt(bytes.length) };
    const started = await this.#patient.call((gateway, scope) =>
      gateway.files(caller, scope).uploads.start({ parent: top, name }, upload),
    );
    if (started.kind === "refused") return this.#refused(`start of upload ${name}`, started.error);
    const partBytes = started.value;
    for (let part = 0; part * partBytes < bytes.length; part++) {
      const source = bytes.subarray(part * partBytes, (part + 1) * partBytes);
      const stored = await this.#patient.call((gateway, scope) =>
        gateway.files(caller, scope).uploads.storePart({ uploadId, part, source: inPieces(source) }),
      );
      if (stored.kind === "refused") return this.#refused(`part ${part} of upload ${name}`, stored.error);
    }
    await this.#verify(name);
    this.model.begin(new Map([[name, sha256(bytes)]]));
    const commit = { uploadId, sizeBytes: BigInt(bytes.length), sha256: fromHex(sha256(bytes)) };
    await this.#change(`upload ${name}`, bytes.length, (gateway, scope) =>
      gateway.files(caller, scope).uploads.commit(commit),
    );
  }

  /**
   * Uploads small files concurrently through one gateway, so that they share a pack. Most of them are then purged, so
   * that the pack is compacted.
   */
  async #writeTogether(): Promise<void> {
    const { caller, random } = this.#deps;
    const files = Array.from({ length: 4 }, () => ({ name: this.#newName(), bytes: random.bytes(packedBytes) }));
    this.model.begin(new Map(files.map(({ name, bytes }) => [name, sha256(bytes)])));
    await this.#change("write together", files.length * packedBytes, (gateway, { requestId, signal }) =>
      Promise.all(
        files.map(({ name, bytes }) =>
          gateway.files(caller, { requestId: requestId + name, signal }).write({ parent: top, name }, bodyOf(bytes)),
        ),
      ),
    );
    for (const { name } of files.slice(0, -1)) await this.#remove(name, true);
  }

  /**
   * Uploads small files in sequence, so that they are staged. Before they move to a pack, an older version of the
   * first file is restored, and the last file is copied or purged.
   */
  async #writeSeries(): Promise<void> {
    const { random, caller } = this.#deps;
    const [first, last] = [this.#newName(), this.#newName()];
    const write = (name: string) =>
      this.#write(name, ConflictPolicy.REPLACE, random.bytes(random.pick([100, stagedBytes])));
    await write(first);
    const older = await this.#find(first);
    await write(first);
    if (older !== undefined) {
      this.model.begin(new Map([[first, toHex(older.sha256)]]));
      await this.#change(`restore a version of ${first}`, 0, (gateway, scope) =>
        gateway.files(caller, scope).restoreVersion(older.entryId, older.versionId),
      );
    }
    await write(last);
    await (random.chance(0.5) ? this.#copy(last) : this.#remove(last, true));
  }

  async #copy(name: string): Promise<void> {
    const entry = await this.#find(name);
    if (entry === undefined) return;
    const targetName = this.#newName();
    this.model.begin(new Map([[targetName, toHex(entry.sha256)]]));
    await this.#change(`copy ${name} to ${targetName}`, 0, (gateway, scope) =>
      gateway.files(this.#deps.caller, scope).copy({ id: entry.entryId }, { name: targetName }),
    );
  }

  async #rename(name: string): Promise<void> {
    const { caller } = this.#deps;
    const entry = await this.#find(name);
    if (entry === undefined) return;
    const target = this.#newName();
    const content = await this.#read(entry);
    this.model.begin(
      new Map<string, Content>([
        [name, undefined],
        [target, content],
      ]),
    );
    await this.#change(`rename ${name} to ${target}`, 0, (gateway, scope) =>
      gateway.files(caller, scope).move({ path: `/${name}` }, { name: target }),
    );
  }

  async #remove(name: string, isPermanent: boolean): Promise<void> {
    const { caller } = this.#deps;
    const entry = await this.#find(name);
    if (entry === undefined) return;
    this.model.begin(new Map([[name, undefined]]));
    await this.#change(`${isPermanent ? "purge" : "trash"} ${name}`, 0, (gateway, scope) =>
      gateway.files(caller, scope).remove({ id: entry.entryId }, { isPermanent }),
    );
  }

  async #writeShared(name: string): Promise<void> {
    const { caller, shared, label, random, meter } = this.#deps;
    const bytes = this.#draw();
    const onlyIfAbsent = random.chance(0.3);
    const conflict = onlyIfAbsent ? ConflictPolicy.FAIL : ConflictPolicy.REPLACE;
    const open = shared.begin(label, { kind: "write", path: name, content: sha256(bytes), onlyIfAbsent });
    const done = meter.begin(label, `${onlyIfAbsent ? "create" : "write"} ${name}`, bytes.length);
    const outcome = await this.#patient.call((gateway, scope) =>
      gateway.files(caller, scope).write({ parent: top, name }, bodyOf(bytes), { onConflict: conflict }),
    );
    done(outcome.kind);
    if (outcome.kind === "done") shared.end(open, { kind: "done" });
    else if (outcome.error.kind === "nameTaken") shared.end(open, { kind: "refused" });
    else this.#deps.report(`write ${name} was refused: ${outcome.error.kind}: ${outcome.error.message}`);
  }

  async #readShared(name: string): Promise<void> {
    const { shared, label } = this.#deps;
    const open = shared.begin(label, { kind: "read", path: name });
    const entry = await this.#find(name);
    shared.end(open, { kind: "content", content: entry === undefined ? undefined : toHex(entry.sha256) });
    if (entry === undefined) return;
    // Another client may have purged the file meanwhile, but its content must not be different.
    const content = await this.#read(entry);
    if (content !== undefined && content !== toHex(entry.sha256))
      this.#deps.report(`${name} gave ${content.slice(0, 8)} and is said to be ${toHex(entry.sha256).slice(0, 8)}`);
  }

  async #removeShared(name: string): Promise<void> {
    const { caller, shared, label, meter } = this.#deps;
    const entry = await this.#find(name);
    if (entry === undefined) return;
    const open = shared.begin(label, { kind: "delete", path: name });
    const done = meter.begin(label, `trash ${name}`, 0);
    const outcome = await this.#patient.call((gateway, scope) =>
      gateway.files(caller, scope).remove({ id: entry.entryId }),
    );
    done(outcome.kind);
    // A refusal means that the entry no longer exists. Another file may have taken its name, but the operation did not
    // affect that file.
    if (outcome.kind === "refused") shared.cancel(open);
    else shared.end(open, { kind: "done" });
  }

  /** Runs a change, and reports a violation if the cluster refuses an operation that the model allows. */
  async #change(
    what: string,
    bytes: number,
    work: (gateway: Gateway, scope: RequestScope) => Promise<unknown>,
  ): Promise<void> {
    const done = this.#deps.meter.begin(this.#deps.label, what, bytes);
    const outcome = await this.#patient.call(work);
    done(outcome.kind);
    if (outcome.kind === "refused") {
      this.#refused(what, outcome.error);
      this.model.refuse();
    } else this.model.acknowledge();
  }

  #refused(what: string, error: HoldfastError): void {
    this.#deps.report(`${what} was refused: ${error.kind}: ${error.message}`);
  }

  async #verify(name: string): Promise<void> {
    const entry = await this.#find(name);
    const content = entry === undefined ? undefined : await this.#read(entry);
    if (!this.model.allows(name, content)) {
      this.#deps.report(
        `${name} holds ${content?.slice(0, 8) ?? "nothing"}, and must hold ${this.model.describe(name)}`,
      );
    }
  }

  async #find(name: string): Promise<Entry | undefined> {
    const outcome = await this.#patient.call((gateway, scope) =>
      gateway.files(this.#deps.caller, scope).stat({ path: `/${name}` }),
    );
    return outcome.kind === "done" ? outcome.value.entry : this.#absent(outcome);
  }

  #absent(outcome: Extract<Outcome<unknown>, { kind: "refused" }>): undefined {
    const { kind, message } = outcome.error;
    if (kind !== "notFound") this.#deps.report(`a read was refused: ${kind}: ${message}`);
    return undefined;
  }

  /** Downloads the version in `entry` and returns its hash. */
  async #read(entry: Entry): Promise<Content> {
    const { meter, label, caller } = this.#deps;
    const done = meter.begin(label, `read ${entry.name}`, Number(entry.sizeBytes));
    const { entryId, versionId } = entry;
    const outcome = await this.#patient.call(async (gateway, scope) => {
      const file = await gateway.files(caller, scope).open({ id: entryId }, versionId);
      const hash = createHash("sha256");
      for await (const part of file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, scope)) hash.update(part);
      return hash.digest("hex");
    });
    done(outcome.kind);
    return outcome.kind === "done" ? outcome.value : this.#absent(outcome);
  }

  #newName(): string {
    return `${this.#deps.label}-${this.#nextName++}`;
  }

  /**
   * Generates content in one of five size classes: empty, tiny, one short chunk, slightly more than a chunk, or
   * several chunks.
   */
  #draw(classMin = 0): Uint8Array {
    const { random, chunkSizeBytes } = this.#deps;
    const sizesBytes = [0, 900, 5_000, chunkSizeBytes + 100, Math.round(2.6 * chunkSizeBytes)];
    return random.bytes(sizesBytes[classMin + random.integer(sizesBytes.length - classMin)] ?? 0);
  }
}

function sha256(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

function fromHex(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, "hex"));
}

function bodyOf(bytes: Uint8Array) {
  return { source: inPieces(bytes), lengthBytes: bytes.length };
}

async function* inPieces(bytes: Uint8Array): AsyncIterable<Uint8Array> {
  const pieceBytes = 6_000;
  for (let offset = 0; offset < bytes.length; offset += pieceBytes) yield bytes.subarray(offset, offset + pieceBytes);
}
