/**
 * A desktop sync client detects that the server was restored from a backup by comparing `oc:data-fingerprint` with a
 * saved value. The client saves that value only after an error-free sync run, and never tells the server whether it has
 * done so. A client with no saved value would delete its local copies of any files that the server has lost, so the
 * gateway must refuse such a client after a restore (ADR 81).
 */
import { create } from "@bufbuild/protobuf";
import { HoldfastError, isHoldfastError, minuteMs, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { FirstSyncState } from "@holdfast/proto/events/v1/events";
import { RecordFirstSyncSchema } from "@holdfast/proto/master/v1/app_passwords";
import type { Clock, Random } from "@holdfast/runtime";
import type { Caller } from "../fs/caller.ts";
import type { Masters } from "../fs/ports.ts";
import { actorOf } from "../fs/requester.ts";
import { header, type Exchange } from "../http/exchange.ts";
import { isDesktopClient } from "./clients.ts";

export interface RestoreGuardDeps {
  readonly masters: Masters;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** This gateway's observations of a client that is still in its first sync. */
interface Observation {
  /** The folder that the last request listed; undefined if that request did anything else. */
  listedPath: string | undefined;
  requestCount: number;
  state: FirstSyncState;
  /** The first-sync state that the masters have recorded, or that is currently being reported to them. */
  reportedState: FirstSyncState;
  /** After a report has failed, the next report is not sent before this monotonic time. */
  retryAtMs: number;
}

const nothingObserved: Readonly<Observation> = {
  listedPath: undefined,
  requestCount: 0,
  state: FirstSyncState.UNSPECIFIED,
  reportedState: FirstSyncState.UNSPECIFIED,
  retryAtMs: -Infinity,
};

const observationsMax = 10_000;
/**
 * A first sync with at least this many requests may still be far from complete. Such a sync counts as unfinished until
 * the gateway has seen a successful run.
 */
const briefRequestsMax = 50;
const multiStatus = 207;
/**
 * After a response with one of these statuses, a sync client skips the file for a while, and all its sync runs count as
 * failed in the meantime.
 */
const lastingErrorStatuses: ReadonlySet<number> = new Set([400, 403, 409, 412, 413, 415, 423, 507]);

/**
 * The message for a paused client. It is sent in the status line, because clients show the status line of a failed
 * listing but not its body.
 */
const pausedMessage =
  "Sync is paused because the server was restored. To keep your newer files, remove this account from the sync " +
  "client and add it again. Command-line clients: delete .sync_*.db in the synced folder, then use a new app password.";

/**
 * Tracks which desktop clients have completed a sync without errors. After the cluster has been restored from a backup,
 * it refuses requests from all other desktop clients.
 */
export class RestoreGuard {
  readonly #deps: RestoreGuardDeps;
  /** The observations of each client, keyed by the hash of its app password, least recently used first. */
  readonly #observations = new Map<string, Observation>();

  constructor(deps: RestoreGuardDeps) {
    this.#deps = deps;
  }

  /** Call this before serving a request for files or uploads. Throws `denied` if the client is paused. */
  admit(exchange: Exchange, caller: Caller): void {
    const { request, response } = exchange;
    if (caller.desktopSync === undefined || !isDesktopClient(request)) return;
    if (caller.desktopSync.isPaused) {
      response.statusMessage = pausedMessage;
      throw new HoldfastError("denied", pausedMessage);
    }
    // Between their runs, clients poll the ETag of their top folder.
    const isPoll = request.method === "PROPFIND" && header(request, "depth") === "0";
    if (caller.desktopSync.isFirstSyncRecorded || isPoll) return;
    response.once("close", () => this.#observe(exchange, caller));
  }

  #observe(exchange: Exchange, caller: Caller): void {
    const observation = this.#observationOf(caller);
    if (observation.state < FirstSyncState.SUCCEEDED) {
      const state = stateShownBy(exchange, observation);
      if (state > observation.state) observation.state = state;
      observation.listedPath = listedPathOf(exchange);
      observation.requestCount++;
    }
    const isDue = observation.retryAtMs <= this.#deps.clock.monotonicMs();
    if (isDue && observation.state !== observation.reportedState) void this.#report(caller, observation);
  }

  #observationOf({ tokenSha256 }: Caller): Observation {
    const key = toHex(tokenSha256);
    const observation = this.#observations.get(key) ?? { ...nothingObserved };
    // Only the oldest observation is dropped. Otherwise one account could reset the request counts of all active
    // clients.
    this.#observations.delete(key);
    const [oldestKey] = this.#observations.keys();
    if (oldestKey !== undefined && this.#observations.size >= observationsMax) this.#observations.delete(oldestKey);
    this.#observations.set(key, observation);
    return observation;
  }

  /**
   * Reports a client's first-sync state to the masters. This method never rejects. If the report fails, the gateway
   * tries again on a later request, after at least a minute.
   */
  async #report(caller: Caller, observation: Observation): Promise<void> {
    const { masters, clock, random, logger } = this.#deps;
    const value = create(RecordFirstSyncSchema, { tokenSha256: caller.tokenSha256, state: observation.state });
    // The request has already ended, so its signal cannot be used. The master client applies its own deadline.
    const scope = { requestId: toHex(random.bytes(16)), signal: new AbortController().signal };
    observation.reportedState = observation.state;
    try {
      await masters.execute({ case: "recordFirstSync", value }, { ...scope, actor: actorOf(caller) });
    } catch (thrown) {
      observation.reportedState = FirstSyncState.UNSPECIFIED;
      observation.retryAtMs = clock.monotonicMs() + minuteMs;
      // The masters refuse the command until the whole cluster has been upgraded.
      if (!isHoldfastError(thrown, "precondition"))
        logger.warn("gateway.first_sync_not_recorded", { reason: String(thrown) });
    }
  }
}

/**
 * Returns the state of the client's first sync, as far as a finished request and the earlier observations reveal it.
 */
function stateShownBy(exchange: Exchange, { listedPath, requestCount }: Observation): FirstSyncState {
  const { request, response } = exchange;
  if (request.method !== "PROPFIND" && lastingErrorStatuses.has(response.statusCode)) return FirstSyncState.FAILED;
  // Every sync run begins by listing the top folder, and the client keeps listing a folder for as long as any item in
  // that folder fails to sync. Two identical listing requests in a row therefore mean that the first was a complete run
  // with nothing left to sync.
  if (listedPath !== undefined && listedPath === listedPathOf(exchange)) return FirstSyncState.SUCCEEDED;
  const wasInterrupted = !response.writableFinished || response.statusCode >= 500;
  return wasInterrupted || requestCount >= briefRequestsMax ? FirstSyncState.UNFINISHED : FirstSyncState.BRIEF;
}

/** Returns the folder that a request has listed completely, or undefined if it did anything else. */
function listedPathOf({ request, response, sentPath }: Exchange): string | undefined {
  const isListed = request.method === "PROPFIND" && response.statusCode === multiStatus && response.writableFinished;
  return isListed ? sentPath : undefined;
}
