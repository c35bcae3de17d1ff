import { create } from "@bufbuild/protobuf";
import {
  anonymousClient,
  formatBytes,
  HoldfastError,
  howToMakeRoom,
  isHoldfastError,
  joinSentences,
  makingRoomMessage,
  nodeActor,
  phrase,
  type ClientId,
  type Principal,
} from "@holdfast/base";
import { decide, isRefusedOnFullDisk, rulesOfCommand } from "@holdfast/domain";
import { nodeByUuidTable } from "@holdfast/domain/cluster";
import type { InPlacePlan } from "@holdfast/domain/files";
import type { CommandOutcome, DomainCommand } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { anyEntry, etagOf, locate, shownEntry, versionEtag, viewOf } from "@holdfast/domain/tree";
import { endSpanAfter } from "@holdfast/observability";
import {
  CommandService,
  ContentComparisonSchema,
  ExecuteGroupResponseSchema,
  ExecuteResponseSchema,
  type ExecuteRequest,
  type ExecuteResponse,
} from "@holdfast/proto/master/v1/commands";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { plainOf } from "@holdfast/proto/plain";
import { serve, type CallContext, type ServedService } from "@holdfast/rpc";
import type { KeyValueStore } from "@holdfast/runtime";
import type { CommandHandler } from "../application/command-handler.ts";
import type { FreedSpace } from "../application/freed-space.ts";
import { KeptSpace } from "../application/kept-space.ts";
import { fingerprintOf } from "../application/request-fingerprint.ts";
import { budgetOf } from "../application/step-budget.ts";
import type { Submission, SubmitResult, Submitter } from "../application/submission.ts";
import { mayRevoke, type RevocationTracker } from "../archive/revocations.ts";
import type { StagingController } from "../controllers/staging/staging-controller.ts";
import { commandFromWire, outcomeToWire } from "../wire/command.ts";
import { principalFromWire } from "../wire/principal.ts";
import { AttemptFence } from "./attempt-fence.ts";
import { clientOfPrincipal, type ClientScheduler } from "./client-scheduler.ts";
import {
  answerOfGroup,
  areDeletionsOrMoves,
  decideInGroup,
  isOneSmallChange,
  requestsOfGroup,
} from "./command-group.ts";
import { prepareFleetCommand } from "./prepare-fleet-command.ts";

const actorLengthMax = 128;

/** Nodes may only report damaged replicas, and only under their own name. */
function requireOwnReport({ actor, command }: ExecuteRequest, tables: TableReader, nodeUuid: string): void {
  const nodeId = tables.get(nodeByUuidTable, [nodeUuid])?.nodeId;
  if (command?.command.case === "reportBadReplica" && nodeId !== undefined && actor === nodeActor(nodeId)) return;
  const message = "A node may only report damaged replicas, and only as itself. Nothing was changed.";
  throw new HoldfastError("denied", message);
}

/** Returns the changed entry if the caller may still read it. A retry may arrive after the caller has lost access. */
function changedEntry(tables: TableReader, principal: Principal, entryId: number): Entry | undefined {
  const found = anyEntry("read", entryId)(tables, principal);
  return found.ok ? shownEntry(tables, viewOf(tables, principal), found.value) : undefined;
}

/**
 * Returns the ETag of the version that a command stored, or an empty string if no version was stored. If the command
 * replaced a file, the ETag is read from that file, because it may include the file's restore mark. A new file has no
 * such mark.
 */
function storedEtag(tables: TableReader, { entryId = 0, versionId = 0, isReplaced }: CommandOutcome): string {
  if (versionId === 0) return "";
  const file = isReplaced === true ? locate(tables, entryId) : undefined;
  if (file?.entry.versionId === versionId) return etagOf(tables, entryId, file.entry, file.restoreMark);
  return versionEtag(tables, versionId);
}

export interface CommandServiceOptions {
  readonly store: KeyValueStore;
  readonly scheduler: ClientScheduler;
  readonly submitter: Pick<CommandHandler, "submit" | "inOneEntry">;
  /** Refuses changes while the master's disk is nearly full. */
  readonly guarded: Submitter;
  readonly freedSpace: Pick<FreedSpace, "isComing" | "isComingFromFiles">;
  readonly planInPlace: () => InPlacePlan;
  readonly staging: Pick<StagingController, "stagedBytesMax">;
  readonly revocations: Pick<RevocationTracker, "untilRecorded">;
  /** Returns the Raft term while this master is the leader, and undefined otherwise. */
  readonly leaderTerm: () => number | undefined;
}

/**
 * Refines a `noSpace` error. If the space of deleted files will soon be free, the result is `tooBusy`, so that the
 * client retries. If that space cannot be freed yet, the result is a `noSpace` error that explains why.
 */
function explainNoSpace(refusal: HoldfastError, { freedSpace, planInPlace }: CommandServiceOptions): HoldfastError {
  const { packId, blockedBytes } = planInPlace();
  if (packId !== undefined || freedSpace.isComing()) return new HoldfastError("tooBusy", makingRoomMessage);
  if (blockedBytes === 0) return refusal;
  const blocked = phrase(
    "{size} of deleted small files can't be freed yet. The nodes that store them must be online and have a little free space.",
    { size: formatBytes(blockedBytes) },
  );
  return new HoldfastError("noSpace", joinSentences(refusal.phrase ?? refusal.message, blocked), { cause: refusal });
}

/** Submits a command. If it needs disk space, the submission goes through the disk guard. */
async function submit(
  options: CommandServiceOptions & { readonly keptSpace: KeptSpace },
  command: DomainCommand,
  submission: Submission,
): Promise<SubmitResult> {
  if (!isRefusedOnFullDisk(readerOf(options.store), command)) return options.submitter.submit(submission);
  if (command.kind === "grantChunks" && command.areNodesFull === true && !(await options.keptSpace.giveWay()))
    throw new HoldfastError("noSpace", howToMakeRoom);
  // The guard refuses with the same kind of error when the master's own disk is full, where kept objects use little
  // space.
  let areNodesFull = false;
  const decideOnNodes: Submission["decide"] = (...input) => {
    const decided = submission.decide(...input);
    areNodesFull = !decided.ok && decided.error.kind === "noSpace";
    return decided;
  };
  try {
    return await options.guarded.submit({ ...submission, decide: decideOnNodes });
  } catch (error) {
    if (!isHoldfastError(error, "noSpace")) throw error;
    if (areNodesFull && options.planInPlace().packId === undefined) await options.keptSpace.giveWay();
    throw explainNoSpace(error, options);
  }
}

/**
 * Returns the client to charge for a command. Anybody can trigger sign-in attempts, so these must not share a queue
 * with the cluster's own commands.
 */
function clientOfCommand(request: ExecuteRequest | undefined): ClientId {
  const isAttempt = request?.command?.command.case === "countAttempts";
  return isAttempt ? anonymousClient(undefined) : clientOfPrincipal(request?.principal);
}

/**
 * Creates the service that executes commands on the leader. If a caller cancels, a change that is already in flight
 * continues, and a retry receives its outcome.
 */
export function createCommandService(options: CommandServiceOptions): ServedService {
  const { store, submitter, scheduler } = options;
  const fence = new AttemptFence(options.leaderTerm);
  const submitting = { ...options, keptSpace: new KeptSpace(readerOf(store), submitter, options.freedSpace) };
  // A command that can be part of a group must be submitted before the first await, or it would miss the group's log
  // entry.
  const execute = async (request: ExecuteRequest, isGroupedDeletionOrMove = false): Promise<ExecuteResponse> => {
    const { requestId, actor } = request;
    if (requestId === "")
      throw new HoldfastError("invalidArgument", "A command needs a request id. Nothing was changed.");
    if (!/^[\x21-\x7e]+$/.test(actor) || actor.length > actorLengthMax)
      throw new HoldfastError("invalidArgument", 'A command needs an actor such as "user:7". Nothing was changed.');
    const comparison = request.comparison && plainOf(ContentComparisonSchema, request.comparison);
    const plain = commandFromWire(request.command);
    const command = plain.kind === "fleet" ? await prepareFleetCommand(store, plain) : plain;
    const access = () => rulesOfCommand(command).access(command, readerOf(store));
    const principal = principalFromWire(request.principal, command, access);
    const stagedBytesMax = command.kind === "commitFile" ? options.staging.stagedBytesMax() : undefined;
    const result = await submit(submitting, command, {
      requestId,
      fingerprint: fingerprintOf(command),
      hasClientId: request.hasClientId,
      actor,
      budget: budgetOf(request.principal),
      decide(tables, context, index) {
        const decideCommand = () => decide(tables, command, principal, { ...context, comparison, stagedBytesMax });
        const decided = isGroupedDeletionOrMove ? decideInGroup(tables, index, decideCommand) : decideCommand();
        if (decided.ok) scheduler.chargeForEvents(clientOfCommand(request), decided.value.events.length);
        return decided;
      },
    });
    if (mayRevoke(readerOf(store), command, result.events)) await options.revocations.untilRecorded();
    const { entryId = 0 } = result.outcome;
    // Uploads are frequent, and their callers already know the file's details, so the response omits the entry.
    const hasEntry = principal.kind !== "cluster" && command.kind !== "commitFile" && entryId !== 0;
    return create(ExecuteResponseSchema, {
      entry: hasEntry ? changedEntry(readerOf(store), principal, entryId) : undefined,
      stagedBytesMax,
      tag: storedEtag(readerOf(store), result.outcome),
      index: BigInt(result.index),
      outcome: outcomeToWire(result.outcome),
    });
  };
  return serve(CommandService, {
    async execute(request, context: Pick<CallContext, "caller" | "signal" | "span">) {
      const { caller } = context;
      if (caller?.role === "node") requireOwnReport(request, readerOf(store), caller.id);
      // A small change is submitted as a group of one command, because the leader then applies its events to the tables
      // once instead of twice.
      return scheduler.run("command", { client: clientOfCommand(request), context }, () => {
        const resendInTerm = fence.check(request.requestId, request.attempt);
        if (resendInTerm !== undefined) return Promise.resolve(create(ExecuteResponseSchema, { resendInTerm }));
        const span = context.span?.child("commit", { "holdfast.command": request.command?.command.case ?? "unknown" });
        const done = isOneSmallChange(request) ? submitter.inOneEntry(() => execute(request)) : execute(request);
        return endSpanAfter(span, done);
      });
    },
    async executeGroup(group, context: Pick<CallContext, "caller" | "signal" | "span">) {
      if (context.caller?.role === "node")
        throw new HoldfastError("denied", "A node may not store files. Nothing was changed.");
      const requests = requestsOfGroup(group);
      const deletesOrMoves = areDeletionsOrMoves(requests);
      const executeAll = async () => {
        const resendInTerm = fence.check(requests[0]?.requestId ?? "", group.attempt);
        if (resendInTerm !== undefined) return create(ExecuteGroupResponseSchema, { resendInTerm });
        const span = context.span?.child("commit", { "holdfast.command_count": requests.length });
        const running = submitter.inOneEntry(() => requests.map((request) => execute(request, deletesOrMoves)));
        return answerOfGroup(await endSpanAfter(span, Promise.allSettled(running)), deletesOrMoves);
      };
      return scheduler.run("command", { client: clientOfCommand(requests[0]), context }, executeAll);
    },
  });
}
