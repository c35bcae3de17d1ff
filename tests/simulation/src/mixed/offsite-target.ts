import { HoldfastError, must } from "@holdfast/base";
import { ScratchFile } from "@holdfast/catalogue";
import { createFileBytes, createMasterClient, type MasterClient } from "@holdfast/client";
import { openRepository, type Repository } from "@holdfast/offsite";
import { MemoryTarget } from "@holdfast/offsite/testing";
import { JobKind } from "@holdfast/proto/offsite/v1/model";
import type { SimProcess } from "@holdfast/runtime/sim";
import { interrupted, type JobOutcome } from "../../../../packages/gateway/src/offsite/job-order.ts";
// A gateway imports these two files on first use. Virtual time would not wait for them to load.
import "../../../../packages/gateway/src/offsite/run-offsite-job.ts";
import "../../../../packages/gateway/src/offsite/targets.ts";
import { runJob } from "../../../../packages/gateway/src/offsite/work/run-job.ts";
import type { CreateOffsiteWorker } from "../world/simulated-cluster.ts";
import type { Model } from "./model.ts";

/** Waits until the model is exact, and keeps it so until `release` is called or the process has died. */
export type HoldModel = (process: SimProcess) => Promise<{ readonly model: Model; readonly release: () => void }>;

/** Scratch files in this folder stay in memory, because virtual time does not wait for a real disk. */
const temporaryFolder = "simulated:";
const createOnDisk = ScratchFile.create.bind(ScratchFile);
ScratchFile.create = async (folder) => {
  if (folder !== temporaryFolder) return createOnDisk(folder);
  const stored: Uint8Array[] = [];
  const file: Pick<ScratchFile, "append" | "read" | "close"> = {
    append: async (records) => void stored.push(...records.map((record) => new Uint8Array(record))),
    read: (number) => must(stored[number], "the record exists"),
    close: async () => undefined,
  };
  return file as ScratchFile;
};

/** An off-site target in memory, on which the gateways run their real jobs. It knows what each snapshot must contain. */
export class OffsiteTarget {
  readonly files: MemoryTarget["files"] = new Map();
  /** The model of every snapshot that was ever written, oldest first, by the snapshot's id. */
  readonly models = new Map<string, Model>();
  /** While this is set, the target is slow, and some of its requests fail. */
  isFaulty = false;
  writtenDuringFaultsCount = 0;
  /** The job that creates the repository. It uses the thread pool, so virtual time must stop until it has ended. */
  creation: Promise<unknown> | undefined;
  readonly #holdModel: HoldModel;
  #repositoryKey: Uint8Array = new Uint8Array(0);

  constructor(holdModel: HoldModel) {
    this.#holdModel = holdModel;
  }

  /** Returns the ids of the snapshots that the target has now, oldest first. */
  snapshotIds(): readonly string[] {
    return [...this.models.keys()].filter((id) => this.files.has(`snapshots/${id}`));
  }

  /** Opens the repository for a restore. */
  open(ports: SimProcess): Promise<Repository> {
    return openRepository({ target: this.#connect(ports), ports }, { repositoryKey: this.#repositoryKey });
  }

  /** Like the child process of a real gateway, a worker has its own connections to the cluster. */
  readonly createWorker: CreateOffsiteWorker = ({ name, masterAddresses }, ports, process) => {
    const masters = createMasterClient({ ...ports, addresses: masterAddresses });
    const bytes = createFileBytes({ ...ports, masters, owner: `${name}-offsite` });
    return {
      machineName: () => name,
      run: (order, onStatus, signal) => {
        const isCreating = order.job.kind === JobKind.CONNECT;
        const target = isCreating ? new MemoryTarget({ files: this.files }) : this.#connect(process);
        const openTarget = async () => ({ target, objectBytes: 60_000, isOnDataDisk: false });
        const watched = this.#watchSnapshots(masters, target, process);
        const running = runJob(
          { ...ports, masters: watched, bytes, temporaryFolder, openTarget },
          order,
          onStatus,
          signal,
        );
        if (isCreating) [this.creation, this.#repositoryKey] = [running, order.repositoryKey];
        const killed = Promise.withResolvers<JobOutcome>();
        signal.addEventListener("abort", () =>
          ports.timers.after(1000, () => killed.resolve(interrupted("It was killed."))),
        );
        return Promise.race([running, killed.promise]);
      },
    };
  };

  #connect({ clock, timers, random }: SimProcess): MemoryTarget {
    const target = new MemoryTarget({ files: this.files, wallMs: () => clock.wallMs() });
    target.before = async () => {
      await timers.sleep(this.isFaulty ? 20 * random.fraction() : 0);
      if (this.isFaulty && random.fraction() < 0.002) throw new HoldfastError("unavailable", "The connection broke.");
    };
    return target;
  }

  /** Makes the team wait while the leader chooses the moment of a snapshot, but not while the job copies it. */
  #watchSnapshots(masters: MasterClient, target: MemoryTarget, process: SimProcess): MasterClient {
    let model: Model | undefined;
    target.after = ({ method, name }) => {
      if (method !== "put" || !name.startsWith("snapshots/")) return;
      this.models.set(name.slice("snapshots/".length), must(model, "the job has read the metadata"));
      if (this.isFaulty) this.writtenDuringFaultsCount++;
    };
    const holdModel = this.#holdModel;
    const readSnapshot: MasterClient["offsite"]["readSnapshot"] = async function* (request, options) {
      const held = await holdModel(process);
      model = held.model;
      try {
        for await (const message of masters.offsite.readSnapshot(request, options)) {
          held.release();
          yield message;
        }
      } finally {
        held.release();
      }
    };
    return { ...masters, offsite: { ...masters.offsite, readSnapshot } };
  }
}
