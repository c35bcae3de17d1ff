import { must } from "@holdfast/base";
import type { RequestScope } from "@holdfast/gateway";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { SeededRandom } from "@holdfast/runtime/sim";
import { once } from "../../../../packages/gateway/src/fs/limits/incoming-bytes.ts";
import type { OpenFile } from "../../../../packages/gateway/src/fs/read-file.ts";
import type { WriteRules } from "../../../../packages/gateway/src/fs/refs.ts";
import { Person, type Work } from "../rewind/person.ts";
import { Violation } from "../rewind/snapshot.ts";
import type { PatientCallerDeps } from "../workload/patient-caller.ts";
import {
  contentDigestOf,
  folderAt,
  type Model,
  type ModelFile,
  type ModelVersion,
  type Name,
  pathOf,
} from "./model.ts";

/** Each of these must happen at least once in every mixed run. */
export const features = [
  "files of the team in stripes",
  "saves under a lock",
  "outdated saves refused",
  "changes refused by a lock",
  "deletions refused by Object Lock",
  "objects expired",
  "older versions expired",
  "locked versions kept past their rule",
  "files rewound",
  "locked files skipped by a rewind",
  "reads refused by a restriction",
  "reads refused in a restored folder",
  "reads of the past",
  "reads through S3",
  "snapshots written during faults",
  "snapshots pruned",
  "files restored into a folder",
  "files restored with the cluster",
  "changes after the restore",
  "unprotected chunks in the health report",
] as const;
export type Feature = (typeof features)[number];

/** The people of a mixed run, the model of their files, and the requests that keep both in step. */
export class Team {
  model: Model = { folders: [], files: [] };
  /** The number of times that each feature has taken effect. */
  readonly counts = new Map<Feature, number>();
  readonly people = new Map<Name, Person>();
  readonly random: SeededRandom;
  readonly deps: PatientCallerDeps;
  readonly #chunkSizeBytes: number;
  #nameCount = 0;

  constructor(deps: PatientCallerDeps, chunkSizeBytes: number) {
    [this.deps, this.random, this.#chunkSizeBytes] = [deps, deps.random, chunkSizeBytes];
  }

  get owner(): Person {
    return this.person("owner");
  }

  person(name: Name): Person {
    return must(this.people.get(name), "everybody has signed in");
  }

  /** Returns a person's client with an S3 key that is limited to one folder, which is how shared folders become buckets. */
  s3Client(name: Name, bucket: string): Person {
    const { caller } = this.person(name);
    const folderId = folderAt(this.model, bucket).id;
    return new Person(this.deps, { ...caller, rootEntryId: folderId, access: { ...caller.access, folderId } });
  }

  /** The date on all masters. */
  nowMs(): number {
    return this.deps.process.clock.wallMs();
  }

  /** Returns a date of the leader that lies between all earlier and all later changes. */
  async takeDate(): Promise<bigint> {
    const [{ timers }, name] = [this.deps.process, this.newName("marker-")];
    await timers.sleep(2);
    const { createdAtMs } = await this.owner.call((_, files) => files.mkdir({ parent: { id: 0n }, name }));
    await timers.sleep(2);
    return createdAtMs;
  }

  count(feature: Feature, count = 1): void {
    this.counts.set(feature, (this.counts.get(feature) ?? 0) + count);
  }

  newName(prefix = "file-"): string {
    return `${prefix}${this.#nameCount++}`;
  }

  /** Returns random content. Most files are large enough for stripes, and the others are stored in packs. */
  newContent(): Uint8Array {
    const chunkCount = this.random.chance(0.7) ? this.random.between(0.7, 2) : this.random.between(0.01, 0.3);
    return this.random.bytes(Math.ceil(chunkCount * this.#chunkSizeBytes));
  }

  /** Sends a request that must succeed if and only if the model allows it. Returns undefined after a refusal. */
  async expect<T>(name: Name, what: string, isAllowed: boolean, work: Work<T>, lockTokens: string[] = []) {
    const outcome = await this.person(name).attempt(work, lockTokens);
    if (outcome.kind === "done" && !isAllowed) throw new Violation(`access: ${name} was able to ${what}`);
    if (outcome.kind === "refused" && isAllowed)
      throw new Violation(`${name} was unable to ${what}: ${outcome.error.message}`);
    return outcome.kind === "done" ? outcome : undefined;
  }

  /** Stores a new file or a new version, if the model allows it. Returns the file, or undefined after a refusal. */
  async write(
    name: Name,
    target: Pick<ModelFile, "folderPath" | "name">,
    { isAllowed = true, token, ...rules }: WriteRules & { readonly isAllowed?: boolean; readonly token?: string } = {},
  ): Promise<ModelFile | undefined> {
    const [bytes, sentAtMs] = [this.newContent(), this.nowMs()];
    const to = { parent: { id: folderAt(this.model, target.folderPath).id }, name: target.name };
    const done = await this.expect(
      name,
      `write ${pathOf(target)}`,
      isAllowed,
      (_, files) => files.write(to, { source: once(bytes) }, { onConflict: ConflictPolicy.REPLACE, ...rules }),
      token === undefined ? [] : [token],
    );
    return done && this.noteStored(target, done.value, { digest: contentDigestOf(bytes), sentAtMs });
  }

  /** Adds an acknowledged version to the model, and returns its file. */
  noteStored(
    { folderPath, name }: Pick<ModelFile, "folderPath" | "name">,
    { entryId, versionId }: { readonly entryId: bigint; readonly versionId: bigint },
    version: Pick<ModelVersion, "digest" | "sentAtMs"> & Partial<ModelVersion>,
  ): ModelFile {
    const known = this.model.files.find(({ id }) => id === entryId);
    const file = known ?? { id: entryId, name, folderPath, versions: [], state: "live" };
    if (known === undefined) this.model.files.push(file);
    file.versions.push({ isFromS3: false, retainUntilMs: 0, ...version, id: versionId, storedAtMs: this.nowMs() });
    return file;
  }
}

/** Reads a whole file, and returns its digest. */
export async function readDigest(file: OpenFile | undefined, scope: RequestScope): Promise<string> {
  const parts: Uint8Array[] = [];
  for await (const part of file?.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, scope) ?? [])
    parts.push(part.slice());
  return contentDigestOf(Buffer.concat(parts));
}
