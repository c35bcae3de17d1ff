import { create } from "@bufbuild/protobuf";
import {
  assert,
  HoldfastError,
  inlineContentBytesMax,
  isFailedPrecondition,
  must,
  packedFileBytesMax,
  stagedContentBytesMax,
} from "@holdfast/base";
import { failureOf, startSharedSpan, type Span } from "@holdfast/observability";
import type { ExecuteResponse } from "@holdfast/proto/master/v1/commands";
import { PackedExtentSchema, type WrittenChunk } from "@holdfast/proto/master/v1/content";
import { createCache, type Cache } from "@holdfast/runtime";
import { crc32 } from "@node-rs/crc32";
import { chunkContentOf } from "./chunk-writer.ts";
import type { FileWriterOptions } from "./file-writer.ts";
import { GroupQueue, type GroupQueuePorts } from "./group-queue.ts";
import type { CommandCase, CommandOptions, MasterClient } from "./master-client.ts";
import { throwIfCancelled, cancelledError, type RequestScope } from "./request-scope.ts";

/** The maximum number of commands that the masters accept in one group. */
const itemsMax = 128;
const packBytesMax = 2 * 1024 * 1024;

/**
 * A file counts as part of a series if it arrives within this many milliseconds of the response to the previous file.
 */
const seriesGapMsMax = 100;
/** The maximum number of actors for which the time of the last response is remembered. */
const seriesCountMax = 1024;

/** A command that may share a log entry with other commands. A file needs its SHA-256, and `GroupWriter` adds its chunks. */
export type SmallCommand = Extract<CommandCase, { case: "commitFile" | "createFolder" }>;

/** The dependencies of a `GroupWriter`. */
export interface GroupWriterOptions extends Pick<FileWriterOptions, "chunks" | "clusterInfo">, GroupQueuePorts {
  readonly masters: MasterClient;
}

interface Member {
  readonly command: SmallCommand;
  readonly options: CommandOptions;
  readonly content: Uint8Array;
  readonly sizeBytes: number;
  readonly answer: PromiseWithResolvers<ExecuteResponse>;
}

const noBytes = new Uint8Array(0);

/**
 * Commits small files and folders efficiently. Commands that one actor sends at the same time share one chunk (a pack)
 * and one log entry. Small files that arrive one after another are staged: their content is stored in the log, and the
 * leader moves it to a pack later (ADR 62).
 */
export class GroupWriter {
  readonly #options: GroupWriterOptions;
  readonly #queue: GroupQueue<Member>;
  /** The actors whose last ungrouped command was answered within `seriesGapMsMax`. */
  readonly #actorsInSeries: Cache<string, true>;

  constructor(options: GroupWriterOptions) {
    this.#options = options;
    this.#actorsInSeries = createCache({
      sizeMax: seriesCountMax,
      expiry: { clock: options.clock, afterMs: seriesGapMsMax },
    });
    this.#queue = new GroupQueue(options, (group) => this.#run(group));
  }

  /** Whether a file of this size is small enough for `execute`. Errors from the query to the masters are passed on. */
  async isSmall(sizeBytes: number): Promise<boolean> {
    return sizeBytes <= packedFileBytesMax && sizeBytes <= (await this.#options.clusterInfo.get()).chunkSizeBytes;
  }

  /**
   * Stores `content` and executes the command. Omit `content` for a folder or for a file with inline content. Errors
   * from `MasterClient.execute` and from `FileBytes.write` are passed on.
   */
  async execute(
    command: SmallCommand,
    options: CommandOptions,
    content: Uint8Array = noBytes,
  ): Promise<ExecuteResponse> {
    const { clusterInfo } = this.#options;
    const sizeBytes = content.length;
    const bytesMax = sizeBytes === 0 ? 0 : Math.min(packBytesMax, (await clusterInfo.get()).chunkSizeBytes);
    const member = { command, options, content, sizeBytes, answer: Promise.withResolvers<ExecuteResponse>() };
    // Commands without content are grouped separately, so that a slow or failed node cannot delay them or make them
    // fail. A log entry records one device and one action, so each of them has its own groups too.
    const account = options.principal?.kind.case === "account" ? options.principal.kind.value : undefined;
    const key = `${options.actor} ${account?.deviceId} ${account?.actionId} ${sizeBytes > 0}`;
    this.#queue.add(key, member, { itemsMax, bytesMax });
    return member.answer.promise;
  }

  async #run(members: readonly Member[]): Promise<void> {
    const group = dropCancelled(members);
    const [first] = group;
    if (first === undefined) return;
    if (group.length === 1 && this.#isWorthStaging(first) && (await this.#stage(first))) return;
    const stop = new AbortController();
    const onAbort = (): void => {
      if (group.every(({ options }) => options.signal.aborted)) stop.abort();
    };
    const signals = new Set(group.map(({ options }) => options.signal));
    for (const signal of signals) signal.addEventListener("abort", onAbort);
    const retryForMs = group.find(({ options }) => options.retryForMs !== undefined)?.options.retryForMs;
    const shared = startGroupSpan(group);
    const span = group.length === 1 ? first.options.span : shared;
    const scope = { requestId: first.options.requestId, signal: stop.signal, retryForMs, span };
    let chunk: WrittenChunk | undefined;
    try {
      if (first.sizeBytes > 0) chunk = await this.#write(group, scope);
      if (group.length === 1) await this.#commitAlone(first, chunk);
      else await this.#commit(dropCancelled(group), chunk, scope);
      shared?.end();
    } catch (error) {
      shared?.end(failureOf(error));
      // Releasing is safe even if the commit succeeded, because the masters never release a committed chunk.
      if (chunk !== undefined) this.#options.chunks.release([chunk]);
      for (const { answer } of group) answer.reject(error);
    } finally {
      for (const signal of signals) signal.removeEventListener("abort", onAbort);
    }
  }

  /**
   * Whether a file should be staged in the log. This pays off only for a file in a series, because a single staged file
   * would still need a pack of its own later.
   */
  #isWorthStaging({ options, sizeBytes }: Member): boolean {
    const { masters } = this.#options;
    if (sizeBytes <= inlineContentBytesMax || sizeBytes > stagedContentBytesMax || !masters.takesStaged()) return false;
    return this.#actorsInSeries.has(options.actor);
  }

  /**
   * Commits a file with its content inside the command. If the masters require a chunk instead, it returns false and
   * leaves the request unanswered.
   */
  async #stage(member: Member): Promise<boolean> {
    const { command, content } = member;
    assert(command.case === "commitFile", "only a file has content");
    const inline = { chunks: [], extent: undefined, inlineContent: content, inlineCrc32: crc32(content) };
    try {
      await this.#commitAlone(
        { ...member, command: { ...command, value: { ...command.value, ...inline } } },
        undefined,
      );
    } catch (error) {
      if (isFailedPrecondition(error, "StagingRefused")) return false;
      member.answer.reject(error);
    }
    return true;
  }

  /**
   * Writes the contents of a group's files as one chunk, and records in each command where its file is in the chunk.
   */
  async #write(group: readonly Member[], scope: RequestScope): Promise<WrittenChunk> {
    const { chunks, clusterInfo } = this.#options;
    const isAlone = group.length === 1;
    const first = group[0]?.command;
    // A chunk with a single file has the SHA-256 of that file.
    const knownSha256 = isAlone && first?.case === "commitFile" ? first.value.sha256 : undefined;
    const contents = group.map(({ content }) => content);
    const chunk = await chunks.write(chunkContentOf(contents, knownSha256), await clusterInfo.get(), scope);
    let offsetBytes = 0;
    for (const { command, content } of group) {
      if (command.case !== "commitFile") continue;
      // Set both fields, because a retried command still has the values from its earlier group.
      command.value.chunks = isAlone ? [chunk] : [];
      command.value.extent = isAlone ? undefined : create(PackedExtentSchema, { offsetBytes, crc32: crc32(content) });
      offsetBytes += content.length;
    }
    return chunk;
  }

  async #commitAlone({ command, options, answer }: Member, chunk: WrittenChunk | undefined): Promise<void> {
    const result = await this.#options.masters.execute(command, options);
    this.#actorsInSeries.set(options.actor, true);
    answer.resolve(result);
    if (chunk !== undefined && !usesChunk(result)) this.#options.chunks.release([chunk]);
  }

  async #commit(group: readonly Member[], pack: WrittenChunk | undefined, scope: RequestScope): Promise<void> {
    throwIfCancelled(scope);
    const results = await this.#options.masters.executeGroup(group, pack, scope);
    for (const [position, { answer }] of group.entries()) {
      const result = must(results[position], "each command of a group is answered");
      if (result instanceof HoldfastError) answer.reject(result);
      else answer.resolve(result);
    }
    if (pack !== undefined && !results.some(usesChunk)) this.#options.chunks.release([pack]);
  }
}

/** Starts the span for the pack and the log entry that several commands share, if any of their requests is traced. */
function startGroupSpan(group: readonly Member[]): Span | undefined {
  if (group.length === 1 || !group.some(isTraced)) return undefined;
  const span = startSharedSpan(
    "write group",
    group.map(({ options }) => options.span),
  );
  span?.annotate({ "holdfast.command_count": group.length });
  return span;
}

function isTraced({ options }: Member): boolean {
  return options.span !== undefined;
}

/** Rejects the members whose request was cancelled, and returns the others. */
function dropCancelled(members: readonly Member[]): readonly Member[] {
  for (const { options, answer } of members) if (options.signal.aborted) answer.reject(cancelledError());
  return members.filter(({ options }) => !options.signal.aborted);
}

function usesChunk(result: ExecuteResponse | HoldfastError): boolean {
  if (result instanceof HoldfastError) return false;
  return result.outcome?.isUnchanged !== true && result.outcome?.comparison === undefined;
}
