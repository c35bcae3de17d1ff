import {
  checkName,
  encodePhrase,
  englishOf,
  extractionLimits,
  invalidNameMessage,
  normaliseName,
  ok,
  phrase,
  type AccountPrincipal,
} from "@holdfast/base";
import { ErrorKind } from "@holdfast/proto/errors/v1/errors";
import { ExtractionState } from "@holdfast/proto/extraction/v1/model";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { Resource } from "../../kernel/feature.ts";
import { decided, invalid, notFound, refuse, unchanged } from "../../kernel/refusals.ts";
import { nextId } from "../../kernel/state.ts";
import { isSha256 } from "../../store/key-codec.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkDepth } from "../../changes/checks/depth.ts";
import { aliveEntry, type Destination } from "../../tree/access/access.ts";
import { entryKind } from "../../tree/entries/entries.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import {
  deadlineSet,
  extractionsOf,
  firstExtractionIn,
  isFinal,
  readExtraction,
  type Extraction,
  type Report,
} from "./state.ts";

/** The number of records that an account has at most. It must exceed the limit of unfinished extractions. */
const recordsOfAccountMax = 40;
/** An extraction fails after this many expired leases, because it may be the reason why its gateways crash. */
const expiredLeasesMax = 5;
const subfolderPathLengthMax = 4096;
const timeZoneLengthMax = 64;

const leaseLost = refuse("precondition", "This gateway does not hold the lease on the extraction.");
const interruptedTooOften = phrase("The extraction was interrupted too many times. Tell your administrator.");

/** Resolves the archives of a request, without repetitions. Errors: `notFound`, `invalidArgument`. */
export function readableArchives(entryIds: readonly number[]): Resource<readonly LocatedEntry[]> {
  return (tables, principal) => {
    const limit = extractionLimits.archivesMax;
    if (entryIds.length === 0 || entryIds.length > limit)
      return invalid(phrase("Choose between 1 and {limit} archives to extract.", { limit }));
    const archives: LocatedEntry[] = [];
    for (const entryId of new Set(entryIds)) {
      const found = aliveEntry("read", entryId)(tables, principal);
      if (!found.ok) return found;
      if (found.value.entry.kind !== entryKind.file) return notFound("file");
      archives.push(found.value);
    }
    return ok(archives);
  };
}

interface StartContext {
  readonly account: AccountPrincipal;
  readonly archives: readonly LocatedEntry[];
  readonly target: Destination;
}

/** Queues an extraction, and forgets the account's oldest finished one if it has too many records. */
export function decideStart(
  tables: TableReader,
  { subfolderPath, timeZone, credential }: CommandOf<"startExtraction">,
  { account, archives, target }: StartContext,
): DecideResult {
  if (credential === undefined || !isSha256(credential.tokenSha256)) return invalid("The credential is missing");
  if (subfolderPath.length > subfolderPathLengthMax || timeZone.length > timeZoneLengthMax)
    return invalid("The subfolder path or the time zone is too long");
  const subfolderNames = subfolderPath.split("/").flatMap((name) => (name === "" ? [] : normaliseName(name)));
  if (subfolderNames.some((name) => checkName(name) !== undefined)) return invalid(invalidNameMessage);
  const tooDeep = checkDepth(target.folder, subfolderNames.length);
  if (tooDeep !== undefined) return tooDeep;
  const earlier = extractionsOf(tables, account.userId);
  const finished = earlier.filter(({ report }) => isFinal(report.state));
  const limit = extractionLimits.unfinishedMax;
  if (earlier.length - finished.length >= limit)
    return refuse(
      "precondition",
      phrase("You already have {limit} unfinished extractions. Wait for one to finish, or cancel one.", { limit }),
    );
  const extractionId = nextId(tables, "extraction");
  const order = {
    userId: account.userId,
    credential,
    archives: archives.map(({ entryId, entry }) => ({ entryId, name: entry.name })),
    folderId: target.folder.entryId,
    subfolderNames,
    timeZone,
    limitFolderId: account.folderId,
  };
  const forgotten = earlier.length < recordsOfAccountMax ? [] : finished.slice(0, 1).map(forgottenEvent);
  return ok({ events: [...forgotten, { kind: "extractionStarted", extractionId, order }], outcome: { extractionId } });
}

/**
 * Returns whether an account may see and cancel an extraction. An app password that is limited to a folder sees only the
 * extractions that were started with the same limit, because their records contain names.
 */
export function isVisibleTo({ userId, folderId }: AccountPrincipal, { order }: Extraction): boolean {
  return order.userId === userId && (folderId === 0 || folderId === order.limitFolderId);
}

/** Ends a waiting extraction. A running one is ended by its gateway, so that nothing is written after its end. */
export function decideCancel(tables: TableReader, extractionId: number, account: AccountPrincipal): DecideResult {
  const extraction = readExtraction(tables, extractionId);
  if (extraction === undefined || !isVisibleTo(account, extraction)) return notFound("extraction");
  if (isFinal(extraction.report.state)) return refuse("precondition", phrase("The extraction has already ended."));
  if (extraction.leaseId === "") return decided(endedEvent(extraction, { state: ExtractionState.CANCELLED }));
  return extraction.isCancelled ? unchanged : decided({ kind: "extractionCancelled", extractionId });
}

/** Gives a gateway the lease on a queued extraction. */
export function decideClaim(tables: TableReader, command: CommandOf<"claimExtraction">): DecideResult {
  const { extractionId, leaseId } = command;
  const extraction = readExtraction(tables, extractionId);
  if (extraction === undefined || extraction.queuedAtMs === 0 || leaseId === "") return leaseLost;
  const report = { ...extraction.report, state: ExtractionState.CHECKING };
  return decided({ kind: "extractionLeased", extractionId, leaseId, report });
}

/** Renews or gives up a lease, or ends the extraction. See `holdfast.master.v1.ReportExtraction`. */
export function decideReport(tables: TableReader, command: CommandOf<"reportExtraction">): DecideResult {
  const { extractionId, leaseId, report } = command;
  const extraction = readExtraction(tables, extractionId);
  if (extraction?.leaseId !== leaseId || leaseId === "" || report === undefined) return leaseLost;
  if (isFinal(report.state)) return decided({ kind: "extractionEnded", extractionId, report });
  if (report.state === ExtractionState.WAITING) return decided(releasedEvent(extraction, { isExpired: false }));
  return ok({
    events: [{ kind: "extractionLeased", extractionId, leaseId, report }],
    outcome: { isExtractionCancelled: extraction.isCancelled },
  });
}

/** Handles the oldest expired lease or record. */
export function decideExpiry(tables: TableReader, atMs: number): Decision {
  const extraction = firstExtractionIn(tables, deadlineSet);
  if (extraction === undefined || extraction.dueAtMs > atMs) return unchanged.value;
  if (isFinal(extraction.report.state)) return decided(forgottenEvent(extraction)).value;
  if (extraction.expiredCount + 1 < expiredLeasesMax)
    return decided(releasedEvent(extraction, { isExpired: true })).value;
  const failure = {
    kind: ErrorKind.UNAVAILABLE,
    message: englishOf(interruptedTooOften),
    phraseJson: encodePhrase(interruptedTooOften),
    requestId: "",
    leaderAddress: "",
    reason: "",
  };
  return decided(endedEvent(extraction, { state: ExtractionState.FAILED, failure })).value;
}

function releasedEvent(extraction: Extraction, { isExpired }: { readonly isExpired: boolean }): DomainEvent {
  if (extraction.isCancelled) return endedEvent(extraction, { state: ExtractionState.CANCELLED });
  return { kind: "extractionReleased", extractionId: extraction.extractionId, isExpired };
}

function endedEvent({ extractionId, report }: Extraction, changes: Partial<Report>): DomainEvent {
  return { kind: "extractionEnded", extractionId, report: { ...report, ...changes } };
}

function forgottenEvent({ extractionId }: Extraction): DomainEvent {
  return { kind: "extractionForgotten", extractionId };
}
