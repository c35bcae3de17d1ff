import { create } from "@bufbuild/protobuf";
import { backOffMs, exhaustive, HoldfastError, ignoringKinds, isHoldfastError, type BackOff } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { FleetService, ProbeResultsSchema } from "@holdfast/proto/master/v1/nodes";
import type { HeartbeatResponse, ProbeAddresses, Refused, Welcome } from "@holdfast/proto/master/v1/nodes";
import { errorKindFromWire } from "@holdfast/rpc";
import type { Network } from "@holdfast/rpc";
import type { Random } from "@holdfast/runtime";
import type { NodeDisks } from "../disks/node-disks.ts";
import type { Drills } from "../drills/drills.ts";
import { MasterSelector } from "../master-selector.ts";
import type { Replicator } from "../replicate/replicator.ts";
import type { Scrubber } from "../scrub/scrubber.ts";
import { LeaderCommands } from "./leader-commands.ts";
import { ReportStream, type ReportIntervals, type ReportStreamOptions } from "./report-stream.ts";

export interface ReporterIntervals extends ReportIntervals {
  /** Pauses between attempts when no master accepts this node. */
  readonly retryPauses: BackOff;
  /** The pause after a refusal that only an administrator can resolve. */
  readonly refusedDelayMs: number;
}

export interface ReporterOptions extends Omit<ReportStreamOptions, "nextSequence" | "cancel"> {
  readonly network: Network;
  readonly random: Random;
  readonly logger: Logger;
  readonly masterAddresses: () => readonly string[];
  readonly replicator: Pick<Replicator, "start" | "cancel" | "fetches" | "wrongSha256">;
  readonly drills: Pick<Drills, "run" | "runningIds">;
  readonly scrubber: Pick<Scrubber, "progress" | "requestPass">;
  readonly disks: Pick<NodeDisks, "forget">;
  readonly intervals: ReporterIntervals;
  /** Called when the leader announces how long trimmed replicas should be kept. */
  readonly onTrashRetention: (retentionMs: number) => void;
  /** Called each time a leader refuses this node. */
  readonly onRefused?: (error: HoldfastError) => void;
  /** Called with the uuids of all nodes whose certificates are revoked. */
  readonly onNodesRefused?: (nodeUuids: readonly string[]) => void;
}

type StreamEnd = "redirected" | "refused" | "broken";

/**
 * Keeps a heartbeat stream to the leading master open. It finds the leader, sends reports, carries out commands, and
 * reconnects when the stream breaks.
 */
export class Reporter {
  readonly #options: ReporterOptions;
  readonly #masters: MasterSelector;
  readonly #commands: LeaderCommands;
  readonly #stopping = new AbortController();
  #running: Promise<void> | undefined;
  #stream: ReportStream | undefined;
  #streamAddress = "";
  /** Ends the current stream, or the pause after it. */
  #interruption = new AbortController();
  #sequence = 0;
  #failureCount = 0;
  /** A version mismatch is logged only once until a leader accepts this node again. */
  #isMismatchLogged = false;

  constructor(options: ReporterOptions) {
    this.#options = options;
    this.#masters = new MasterSelector(options.masterAddresses);
    this.#commands = new LeaderCommands(options);
    options.deltas.onChange(() => this.#stream?.reportSoon());
  }

  /** Whether a leader has accepted this node on the current stream. */
  get isWelcome(): boolean {
    return this.#stream?.isWelcome ?? false;
  }

  get leaderAddress(): string | undefined {
    return this.isWelcome ? this.#streamAddress : undefined;
  }

  /** Reconnects to a master that leads in a newer term than this node has seen, without waiting for the former leader. */
  noteLeader(term: number, address: string): void {
    const isConnecting = this.#stream !== undefined && address === this.#streamAddress;
    if (term <= this.#options.term.term || isConnecting) return;
    this.#masters.noteRedirect(address);
    this.#interruption.abort();
  }

  start(): void {
    this.#running = this.#run();
  }

  /** Ends the stream and waits until it is closed. Trims and fetches that it started may still be running. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#interruption.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      this.#interruption = new AbortController();
      const end = await this.#runStream(this.#masters.next());
      const delayMs = this.#nextRetryDelayMs(end);
      if (delayMs > 0 && !this.#interruption.signal.aborted) await this.#sleep(delayMs);
    }
  }

  async #runStream(address: string): Promise<StreamEnd> {
    const { network, logger } = this.#options;
    const cancel = new AbortController();
    const onStop = (): void => cancel.abort();
    this.#interruption.signal.addEventListener("abort", onStop);
    const nextSequence = (): number => ++this.#sequence;
    const stream = new ReportStream({ ...this.#options, nextSequence, cancel });
    this.#stream = stream;
    this.#streamAddress = address;
    let end: StreamEnd = "broken";
    try {
      stream.start();
      const commands = network.client(FleetService, address).heartbeat(stream.requests, { signal: cancel.signal });
      for await (const command of commands) {
        const outcome = await this.#handleCommand(command, stream, address);
        if (outcome === undefined) continue;
        end = outcome;
        break;
      }
    } catch (error) {
      if (isHoldfastError(error, "unauthenticated", "denied")) {
        logger.warn("chunkserver.refused", { address, kind: error.kind, reason: error.message });
        this.#options.onRefused?.(error);
        end = "refused";
      } else if (isHoldfastError(error) && error.reason === "VersionMismatch" && !this.#isMismatchLogged) {
        this.#isMismatchLogged = true;
        logger.warn("chunkserver.version_mismatch", { address, reason: error.message });
      } else if (!this.#stopping.signal.aborted)
        logger.debug("chunkserver.heartbeat_broken", { address, reason: String(error) });
    } finally {
      if (stream.isWelcome) {
        this.#isMismatchLogged = false;
        logger.info("chunkserver.leader_lost", { address, end });
      }
      this.#stream = undefined;
      stream.stop();
      cancel.abort();
    }
    return end;
  }

  /** Returns why the stream must end, or undefined if it continues. An error also ends the stream. */
  async #handleCommand(
    { order: command }: HeartbeatResponse,
    stream: ReportStream,
    address: string,
  ): Promise<StreamEnd | undefined> {
    switch (command.case) {
      case "welcome":
        if (!(await this.#welcome(command.value))) return "refused";
        this.#failureCount = 0;
        if (!stream.isWelcome) this.#options.logger.info("chunkserver.leader_found", { address });
        this.#masters.noteWelcome(address);
        stream.noteWelcome();
        return undefined;
      case "redirect":
        return this.#masters.noteRedirect(command.value.leaderAddress) ? "redirected" : "broken";
      case "listBuckets":
        stream.list(command.value.buckets);
        return undefined;
      case "trim":
        void this.#commands.trim(command.value);
        return undefined;
      case "replicate":
        void this.#commands.replicate(command.value);
        return undefined;
      case "drills":
        void this.#commands.drills(command.value);
        return undefined;
      case "scrub":
        this.#options.scrubber.requestPass();
        return undefined;
      case "checkFiles":
        void this.#commands.checkFiles(command.value, stream);
        return undefined;
      case "forgetDisk":
        await this.#options.disks.forget(command.value.path);
        return undefined;
      case "probe":
        void this.#probe(command.value, stream);
        return undefined;
      case "rest":
        this.#options.rest.setAgreed(command.value.mayRest);
        return undefined;
      case "masters":
        await this.#commands.masters(command.value.addresses);
        return undefined;
      case "trashRetention":
        this.#options.onTrashRetention(Number(command.value.retentionMs));
        return undefined;
      case "refusedNodes":
        this.#options.onNodesRefused?.(command.value.nodeUuids);
        return undefined;
      case "refused":
        return this.#handleRefusal(command.value, address);
      case undefined:
        // A newer master may send commands that this version does not know. Ignore them.
        return undefined;
      default:
        return exhaustive(command);
    }
  }

  async #probe({ round, targets, isUrgent }: ProbeAddresses, stream: ReportStream): Promise<void> {
    const { network } = this.#options;
    const failures = await Promise.all(targets.map(({ address, identity }) => network.probe(address, identity)));
    stream.noteProbed(create(ProbeResultsSchema, { round, failures }));
    if (isUrgent || this.#options.rest.isResting) stream.reportSoon();
  }

  /** An "unavailable" refusal is temporary, so it is treated like a broken stream and retried soon. */
  #handleRefusal({ reason, errorKind }: Refused, address: string): StreamEnd {
    const kind = errorKindFromWire(errorKind);
    this.#options.logger.error("chunkserver.refused", { address, kind, reason });
    this.#options.onRefused?.(new HoldfastError(kind, reason));
    return kind === "unavailable" ? "broken" : "refused";
  }

  /** Returns false if this node rejects the leader or cannot store the identity that the leader assigned. */
  async #welcome(welcome: Welcome): Promise<boolean> {
    try {
      return await this.#commands.welcome(welcome);
    } catch (error) {
      this.#options.logger.error("chunkserver.welcome_refused", { reason: String(error) });
      if (isHoldfastError(error, "wrongCluster")) this.#options.onRefused?.(error);
      return false;
    }
  }

  #nextRetryDelayMs(end: StreamEnd): number {
    const { retryPauses, refusedDelayMs } = this.#options.intervals;
    if (end === "redirected") return 0;
    if (end === "refused") return refusedDelayMs;
    return backOffMs(retryPauses, this.#failureCount++, this.#options.random.fraction());
  }

  async #sleep(delayMs: number): Promise<void> {
    await this.#options.timers.sleep(delayMs, this.#interruption.signal).catch(ignoringKinds("cancelled"));
  }
}
