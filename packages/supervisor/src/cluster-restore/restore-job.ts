import { create } from "@bufbuild/protobuf";
import {
  backOffMs,
  counted,
  describeRestoreProgress,
  errorMessageOf,
  HoldfastError,
  ignoreHoldfastError,
  isHoldfastError,
  isSystemError,
  minuteMs,
  secondMs,
} from "@holdfast/base";
import type { Repository } from "@holdfast/offsite";
import { messageOf } from "@holdfast/proto/plain";
import {
  ClusterRestoreService,
  EndRestoreRequestSchema,
  ReportRestoreRequestSchema,
  type ClusterRestoreProgress,
} from "@holdfast/proto/recovery/v1/cluster_restore";
import { ChunkCopier, type ClusterLink, type PassResult } from "./chunk-copier.ts";

type OpenBackup = Disposable & { readonly repository: Pick<Repository, "readChunks" | "listSnapshots"> };

export interface RestoreJobOptions extends ClusterLink {
  readonly machineName: string;
  /** Opens the backup. It is called again after every failure, so that the job notices what has changed there. */
  readonly openBackup: () => Promise<OpenBackup>;
  readonly report: (line: string) => void;
}

/** How a restore has ended. */
export interface RestoreOutcome {
  /** Whether some chunks may still be missing. */
  readonly hasGaps: boolean;
  /** Why the backup could not provide one of them, or an empty string if that is unknown. */
  readonly failure: string;
  /** Whether this job found no running restore. */
  readonly wasEndedElsewhere: boolean;
}

const reportIntervalMs = 2 * secondMs;
const standbyIntervalMs = 10 * secondMs;
const retryPauses = { minMs: secondMs, maxMs: 30 * secondMs };
/** The speed is averaged over this many reports. */
const speedSamplesMax = 60;
/** Progress is printed when its percentage has changed, but not more often than the first limit. */
const printIntervals = { minMs: 4 * secondMs, maxMs: 5 * minuteMs };
const offlineNodesMessage =
  "Some files are stored only on offline nodes. Start these nodes. If a node is lost, run `holdfast admin node fail NODE --force`, and its part of the backup is copied again.";

/**
 * The second stage of a restore from an off-site backup, which copies the chunks back while the cluster runs. It keeps
 * no state of its own, because the leader knows which chunks are missing. Any machine can therefore resume it.
 */
export class RestoreJob {
  readonly #options: RestoreJobOptions;
  readonly #copier: ChunkCopier;
  readonly #samples: { readonly atMs: number; readonly bytes: number }[] = [];
  /** Why the last attempt failed. It is cleared when a chunk has been copied. */
  #failure: { readonly message: string; readonly copiedBytes: number } | undefined;
  #printed = { atMs: -Infinity, percent: -1n, trouble: "" };

  constructor(options: RestoreJobOptions) {
    this.#options = options;
    this.#copier = new ChunkCopier(options);
  }

  /**
   * Works until the restore has ended, however long the backup or the leader is unreachable. It only watches while
   * another machine is copying. Errors: `cancelled`.
   */
  async run(): Promise<RestoreOutcome> {
    const { timers, random, signal, machineName } = this.#options;
    using reporting = new DisposableStack();
    let isReporting = false;
    for (let failureCount = 0; ;) {
      try {
        const progress = await this.#exchange("");
        if (progress === undefined || progress.isEnded)
          return { hasGaps: (progress?.missingBytes ?? 0n) > 0n, failure: "", wasEndedElsewhere: true };
        if (![machineName, ""].includes(progress.machineName) && progress.trouble === "") {
          await timers.sleep(standbyIntervalMs, signal);
          continue;
        }
        if (!isReporting) reporting.use(this.#startReporting());
        isReporting = true;
        const result = await this.#copyAll(progress.snapshotId);
        // Offline nodes may never return, and a restore that is complete does not read the backup again.
        if (result.waitsForNodes) throw new HoldfastError("unavailable", offlineNodesMessage);
        await this.#end();
        return outcomeOf(result);
      } catch (error) {
        if (signal.aborted || !(isHoldfastError(error) || isSystemError(error))) throw error;
        if (this.#trouble() === "") failureCount = 0;
        // Before the leader has first answered, the machine itself reports what it is waiting for.
        if (isReporting) this.#failure = { message: errorMessageOf(error), copiedBytes: this.#copier.copiedBytes };
        await timers.sleep(backOffMs(retryPauses, failureCount++, random.fraction()), signal);
      }
    }
  }

  /** Tries once more to copy the chunks that an ended restore lacks. Errors of the backup and the leader are passed on. */
  async fillGaps(): Promise<RestoreOutcome> {
    return outcomeOf(await this.#copyAll());
  }

  /** Ends the restore without copying anything more. Errors: `precondition`, `unavailable`, `cancelled`. */
  async abandon(): Promise<RestoreOutcome> {
    await this.#end();
    return { hasGaps: true, failure: "", wasEndedElsewhere: false };
  }

  /**
   * Copies every chunk that the backup can provide. A chunk is given up only if it has failed in two passes that copied
   * nothing, because a prune may move it. If `snapshotId` is given, that snapshot must still exist afterwards, so that an
   * unplugged disk or the wrong backup never makes files count as lost.
   */
  async #copyAll(snapshotId?: string): Promise<PassResult> {
    for (let idleCount = 0; ;) {
      using cleanup = new DisposableStack();
      let opening: Promise<OpenBackup> | undefined;
      const open = async () =>
        (await (opening ??= this.#options.openBackup().then((each) => cleanup.use(each)))).repository;
      const result = await this.#copier.copyMissing(open);
      idleCount = result.copiedCount === 0 ? idleCount + 1 : 0;
      if (idleCount > 0 && result.failedCount === 0) return result;
      if (idleCount < 2) continue;
      const { snapshots } = await (await open()).listSnapshots();
      if (snapshotId === undefined || snapshots.some(({ id }) => id === snapshotId)) return result;
      throw new HoldfastError(
        "notFound",
        `The backup lacks ${counted(result.failedCount, "chunk")}, and does not contain the snapshot ${snapshotId}. Connect the right backup. If that snapshot is permanently lost, start once with --abandon-restore.`,
      );
    }
  }

  /** Ends the restore, after which missing chunks count as lost. */
  async #end(): Promise<void> {
    const { leader, signal } = this.#options;
    const request = create(EndRestoreRequestSchema);
    await leader.call(ClusterRestoreService, (client, call) => client.endRestore(request, call), { signal });
  }

  /** Reports this machine's progress. With an empty name, it only asks. */
  async #exchange(machineName: string): Promise<ClusterRestoreProgress | undefined> {
    const { leader, signal } = this.#options;
    const state = { machineName, bytesPerSecond: this.#bytesPerSecond(), trouble: this.#trouble() };
    const request = messageOf(ReportRestoreRequestSchema, state);
    const answer = await leader.call(ClusterRestoreService, (client, call) => client.reportRestore(request, call), {
      signal,
    });
    return answer.progress;
  }

  #startReporting(): Disposable {
    const { clock, timers, machineName } = this.#options;
    let isBusy = false;
    const send = async (): Promise<void> => {
      if (this.#samples.push({ atMs: clock.monotonicMs(), bytes: this.#copier.copiedBytes }) > speedSamplesMax)
        this.#samples.shift();
      if (isBusy) return;
      isBusy = true;
      // The next report follows soon, and the machine reports a missing leader itself.
      const progress = await this.#exchange(machineName).catch(ignoreHoldfastError);
      isBusy = false;
      if (progress?.isEnded === false) this.#print(progress);
    };
    void send();
    const timer = timers.every(reportIntervalMs, () => void send());
    return { [Symbol.dispose]: () => timer.cancel() };
  }

  #trouble(): string {
    const failure = this.#failure;
    return this.#copier.trouble || (failure?.copiedBytes === this.#copier.copiedBytes ? failure.message : "");
  }

  #bytesPerSecond(): number {
    const [first, last] = [this.#samples[0], this.#samples.at(-1)];
    if (first === undefined || last === undefined || last.atMs <= first.atMs) return 0;
    return Math.round(((last.bytes - first.bytes) * secondMs) / (last.atMs - first.atMs));
  }

  #print(progress: ClusterRestoreProgress): void {
    const { clock, report, machineName } = this.#options;
    const { totalBytes, missingBytes } = progress;
    const now = {
      atMs: clock.monotonicMs(),
      percent: (100n * missingBytes) / (totalBytes || 1n),
      trouble: this.#trouble(),
    };
    const last = this.#printed;
    if (progress.machineName !== machineName && now.trouble === "") return;
    const isDue = now.atMs - last.atMs >= (now.percent === last.percent ? printIntervals.maxMs : printIntervals.minMs);
    if (now.trouble === last.trouble && (now.trouble !== "" || !isDue)) return;
    this.#printed = now;
    report(
      now.trouble === ""
        ? describeRestoreProgress(progress)
        : `The restore is waiting, and will continue automatically. ${now.trouble}`,
    );
  }
}

function outcomeOf({ failedCount, failure, waitsForNodes }: PassResult): RestoreOutcome {
  return { hasGaps: failedCount > 0 || waitsForNodes, failure, wasEndedElsewhere: false };
}
