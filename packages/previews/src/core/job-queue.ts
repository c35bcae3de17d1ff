import { ClientTree, must, sumOf, type ClientId } from "@holdfast/base";

/**
 * The queue's lanes, one for each kind of job, in descending order of priority. The "brief" lane is for background jobs
 * that are cancelled if they take too long.
 */
const lanes = ["pictures", "documents", "conversions", "brief", "background", "ocr"] as const;
export type Lane = (typeof lanes)[number];

/** Whether a user is waiting for the jobs of a lane. */
export function isForeground(lane: Lane): boolean {
  return lanes.indexOf(lane) < lanes.indexOf("brief");
}

interface Place {
  readonly lane: Lane;
  readonly client: ClientId;
  isRunning: boolean;
  /** The lane in which a user requested the job after it had started. */
  laneOfUser?: Lane;
}

/**
 * The number of extra workers reserved for clients that have no job running, so that these clients do not have to wait
 * behind other clients' long jobs. Two workers are reserved because an account and its links count as separate clients.
 */
export const reserveWorkers = 2;

/** Jobs that share workers. */
interface Pool<T> {
  readonly waiting: ClientTree<T>;
  readonly running: ClientTree<T>;
  readonly reserveWorkers: number;
  /** A client's jobs do not start while the same client has jobs waiting in one of these pools. */
  readonly after: readonly Pool<T>[];
}

/**
 * Decides which job starts next. The lanes "pictures" and "documents" share their workers. Every other lane has one
 * worker of its own, so that its long jobs never delay short jobs. A free worker goes to the client with the fewest
 * running jobs, and ties are broken round-robin. Each client's newest job runs first, because it belongs to the items
 * that the user is looking at. Older jobs are mostly for items that have been scrolled out of view.
 */
export class JobQueue<T> {
  readonly #waitingMax: number;
  readonly #pools: Readonly<Record<Lane, Pool<T>>>;
  /** Waiting and running jobs. */
  readonly #jobs = new Map<T, Place>();
  readonly #runningJobs = new Set<T>();
  #lastStartedPool: Pool<T> | undefined;

  /** `waitingMax` applies to each pool of workers. */
  constructor(waitingMax: number) {
    this.#waitingMax = waitingMax;
    const pool = (reserve: number, ...after: Pool<T>[]): Pool<T> => ({
      waiting: new ClientTree(),
      running: new ClientTree(),
      reserveWorkers: reserve,
      after,
    });
    const shared = pool(reserveWorkers);
    const [brief, background] = [pool(0, shared), pool(0, shared)];
    // LibreOffice needs much memory, so conversions have a smaller reserve.
    const [conversions, ocr] = [pool(1), pool(0, shared, brief, background)];
    this.#pools = { pictures: shared, documents: shared, conversions, brief, background, ocr };
  }

  get waitingCount(): number {
    return sumOf(this.#distinctPools(), ({ waiting }) => waiting.weight);
  }

  /**
   * Adds a job. A job that is already waiting becomes the newest job, and is placed in its old lane or in `lane`,
   * whichever has the higher priority. If the queue is full, the client with the most waiting jobs loses its oldest
   * job, and this method returns the removed job.
   */
  add(job: T, lane: Lane, client: ClientId): T | undefined {
    const known = this.#jobs.get(job);
    if (known?.isRunning === true) {
      if (isForeground(lane)) known.laneOfUser = lane;
      return undefined;
    }
    this.remove(job);
    const asked = { lane, client, isRunning: false };
    const chosen = known !== undefined && this.#isBetter(known, asked) ? known : asked;
    const { waiting } = this.#pools[chosen.lane];
    this.#jobs.set(job, chosen);
    waiting.set(job, chosen.client);
    if (waiting.weight <= this.#waitingMax) return undefined;
    const [oldest = job] = waiting.itemsOfLargest();
    this.remove(oldest);
    return oldest;
  }

  /** Returns whether the job was waiting. */
  remove(job: T): boolean {
    const known = this.#jobs.get(job);
    return known !== undefined && this.#pools[known.lane].waiting.delete(job) && this.#jobs.delete(job);
  }

  /**
   * Starts and returns the next job, or undefined if none may start. The job counts as running until `finish` or
   * `requeue`. `runningMax` limits the jobs of all lanes together. When only one more job may start, conversions take
   * turns with thumbnails, so that a long series of thumbnails cannot starve them.
   */
  start(sharedWorkersMax: number, runningMax = Infinity): T | undefined {
    if (this.#runningJobs.size >= runningMax) return undefined;
    const isTurnOfConversions =
      this.#runningJobs.size + 1 === runningMax && this.#lastStartedPool === this.#pools.pictures;
    for (const pool of [...(isTurnOfConversions ? [this.#pools.conversions] : []), ...this.#distinctPools()]) {
      const job = this.#take(pool, pool === this.#pools.pictures ? sharedWorkersMax : 1);
      if (job === undefined) continue;
      const known = this.#known(job);
      known.isRunning = true;
      this.#lastStartedPool = pool;
      this.#runningJobs.add(job);
      pool.running.set(job, known.client);
      return job;
    }
    return undefined;
  }

  /**
   * Returns the least important running job that nobody is waiting for, if a user's job could start in its place. Call
   * it after `start` has returned undefined.
   */
  jobToInterrupt(sharedWorkersMax: number): T | undefined {
    const canStart = ({ waiting, running }: Pool<T>, workersMax: number) =>
      waiting.weight > 0 && running.weight < workersMax;
    if (!canStart(this.#pools.pictures, sharedWorkersMax) && !canStart(this.#pools.conversions, 1)) return undefined;
    const rankOf = (job: T): number => lanes.indexOf(this.#known(job).laneOfUser ?? this.#known(job).lane);
    const [least] = [...this.#runningJobs].toSorted((left, right) => rankOf(right) - rankOf(left));
    return least !== undefined && rankOf(least) >= lanes.indexOf("brief") ? least : undefined;
  }

  /** Puts a running job back into the queue. Like `add`, it returns the job that a full queue has dropped. */
  requeue(job: T): T | undefined {
    const { lane, laneOfUser, client } = this.#known(job);
    this.finish(job);
    return this.add(job, laneOfUser ?? lane, client);
  }

  /** Returns the lane of a running job, or undefined if it is not running. */
  runningIn(job: T): Lane | undefined {
    const known = this.#jobs.get(job);
    return known?.isRunning === true ? known.lane : undefined;
  }

  finish(job: T): void {
    this.#pools[this.#known(job).lane].running.delete(job);
    this.#runningJobs.delete(job);
    this.#jobs.delete(job);
  }

  #take({ waiting, running, reserveWorkers: reserve, after }: Pool<T>, workersMax: number): T | undefined {
    if (running.weight >= workersMax + reserve) return undefined;
    const newest = (jobs: ReadonlySet<T>): T | undefined => {
      const all = [...jobs];
      return all.findLast((job) => this.#known(job).lane === "pictures") ?? all.at(-1);
    };
    // Once the regular workers are busy, only clients without a running job may use the reserve.
    const ownCountMax = running.weight < workersMax ? running.weight : 0;
    for (let ownCount = 0; ownCount <= ownCountMax; ownCount++) {
      const job = waiting.takeInTurn((next) => {
        const { client } = this.#known(next);
        return shareOf(running, client) <= ownCount && after.every((pool) => shareOf(pool.waiting, client) === 0);
      }, newest);
      if (job !== undefined) return job;
    }
    return undefined;
  }

  /**
   * Returns whether `one` is the better place for a job that was requested twice. The lane with the higher priority
   * wins. Within a lane, the client with fewer waiting jobs wins, so that the busier client cannot delay the job.
   */
  #isBetter(one: { lane: Lane; client: ClientId }, other: { lane: Lane; client: ClientId }): boolean {
    if (one.lane !== other.lane) return lanes.indexOf(one.lane) < lanes.indexOf(other.lane);
    const { waiting } = this.#pools[one.lane];
    return shareOf(waiting, one.client) < shareOf(waiting, other.client);
  }

  #known(job: T) {
    return must(this.#jobs.get(job), "the job is waiting or running");
  }

  #distinctPools(): readonly Pool<T>[] {
    return [...new Set(Object.values(this.#pools))];
  }
}

/** Counts the jobs of the top-level client to which `client` belongs, such as its account. */
function shareOf<T>(jobs: ClientTree<T>, client: ClientId): number {
  return jobs.weightsOf(client)[0] ?? 0;
}
