import { NewestFirstQueue } from "./newest-first-queue.ts";

/** Jobs of one lane wait for each other. The lanes are in the order of their priority. */
const lanes = ["pictures", "documents", "conversions", "brief", "background", "ocr"] as const;
export type Lane = (typeof lanes)[number];

/**
 * Decides which job starts next. Pictures and documents share the workers. Each other lane has one more worker, so that
 * its long jobs never keep a short one waiting; those from "brief" on start nothing while people wait for a worker.
 */
export class JobQueue<T> {
  readonly #waiting: Readonly<Record<Lane, NewestFirstQueue<T>>>;
  readonly #running = new Map<T, Lane>();

  /** `waitingMax` is for each lane. */
  constructor(waitingMax: number) {
    const queue = () => new NewestFirstQueue<T>(waitingMax);
    this.#waiting = {
      pictures: queue(),
      documents: queue(),
      conversions: queue(),
      brief: queue(),
      background: queue(),
      ocr: queue(),
    };
  }

  get waitingCount(): number {
    return lanes.reduce((sum, lane) => sum + this.#waiting[lane].size, 0);
  }

  /** Adds a job, or makes a known one the newest, in the better of its lanes. Returns a job that was dropped for it. */
  add(job: T, lane: Lane): T | undefined {
    if (this.#running.has(job)) return undefined;
    const better = lanes.find((other) => this.#waiting[other].has(job) || other === lane) ?? lane;
    this.remove(job);
    return this.#waiting[better].add(job);
  }

  /** Returns whether the job was waiting. */
  remove(job: T): boolean {
    return lanes.some((lane) => this.#waiting[lane].remove(job));
  }

  /** The job that may start now. It counts as running until `finish`. */
  start(sharedWorkersMax: number): T | undefined {
    const lane = lanes.find((lane) => this.#waiting[lane].size > 0 && this.#mayStart(lane, sharedWorkersMax));
    const job = lane === undefined ? undefined : this.#waiting[lane].take();
    if (lane !== undefined && job !== undefined) this.#running.set(job, lane);
    return job;
  }

  /** Undefined unless the job runs. */
  runningIn(job: T): Lane | undefined {
    return this.#running.get(job);
  }

  finish(job: T): void {
    this.#running.delete(job);
  }

  #mayStart(lane: Lane, sharedWorkersMax: number): boolean {
    const running = [...this.#running.values()];
    if (isShared(lane)) return running.filter(isShared).length < sharedWorkersMax;
    if (running.includes(lane)) return false;
    if (lane === "conversions") return true;
    const before = lane === "ocr" ? this.#waiting.brief.size + this.#waiting.background.size : 0;
    return this.#waiting.pictures.size + this.#waiting.documents.size + before === 0;
  }
}

function isShared(lane: Lane): boolean {
  return lane === "pictures" || lane === "documents";
}
