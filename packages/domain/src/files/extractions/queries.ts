import { create } from "@bufbuild/protobuf";
import {
  formatBytes,
  HoldfastError,
  howToMakeRoom,
  joinSentences,
  phrase,
  type AccountPrincipal,
} from "@holdfast/base";
import {
  CheckExtractionFitsResponseSchema,
  GetNextExtractionResponseSchema,
  ListExtractionsResponseSchema,
  type CheckExtractionFitsRequest,
  type CheckExtractionFitsResponse,
  type GetNextExtractionResponse,
  type ListExtractionsRequest,
  type ListExtractionsResponse,
} from "@holdfast/proto/master/v1/extractions";
import { messageOf } from "@holdfast/proto/plain";
import type { QueryContext } from "../../kernel/feature.ts";
import { absent, queryError, refusalFor } from "../../kernel/refusals.ts";
import { requestInteger } from "../../kernel/request.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkDepth } from "../../changes/checks/depth.ts";
import { checkQuota } from "../../changes/checks/quota.ts";
import { viewOf, type Destination } from "../../tree/access/access.ts";
import { checkEntryLimit } from "../../tree/usage/account-limits.ts";
import { shownFormerPath } from "../../tree/listings/shown.ts";
import { isVisibleTo } from "./decide.ts";
import { extractionsOf, firstExtractionIn, queueSet, readExtraction, type Extraction } from "./state.ts";

/** Returns the extraction that a gateway should claim next. */
export function getNextExtraction(tables: TableReader): GetNextExtractionResponse {
  const next = firstExtractionIn(tables, queueSet);
  return messageOf(GetNextExtractionResponseSchema, { ...next, progress: next?.report.progress });
}

/** Lists an account's extractions, or returns one of them with its notices. */
export function listExtractions(
  tables: TableReader,
  { extractionId }: ListExtractionsRequest,
  { account }: { readonly account: AccountPrincipal },
): ListExtractionsResponse {
  const listed = (one: Extraction) => ({
    failure: one.report.failure,
    extraction: {
      extractionId: one.extractionId,
      archiveNames: one.order.archives.map(({ name }) => name),
      folderId: one.order.folderId,
      folderPath: destinationPath(tables, account, one),
      state: one.report.state,
      progress: one.report.progress ?? {},
      notices: extractionId === undefined ? [] : one.report.notices,
      startedAtMs: one.startedAtMs,
      endedAtMs: one.endedAtMs,
    },
  });
  if (extractionId === undefined) {
    const visible = extractionsOf(tables, account.userId).filter((one) => isVisibleTo(account, one));
    return messageOf(ListExtractionsResponseSchema, { extractions: visible.toReversed().map(listed) });
  }
  const found = readExtraction(tables, requestInteger(extractionId, "extraction_id"));
  if (found === undefined || !isVisibleTo(account, found)) throw absent("extraction");
  return messageOf(ListExtractionsResponseSchema, { extractions: [listed(found)] });
}

function destinationPath(tables: TableReader, account: AccountPrincipal, { order }: Extraction): string {
  const view = viewOf(tables, account);
  if (view.find(order.folderId) === undefined) return "";
  const path = shownFormerPath(tables, view, order.folderId);
  return [path === "/" ? "" : path, ...order.subfolderNames].join("/") || "/";
}

/** Throws the error that would stop an extraction of this size halfway. */
export function checkExtractionFits(
  tables: TableReader,
  request: CheckExtractionFitsRequest,
  context: QueryContext & { readonly account: AccountPrincipal; readonly target: Destination },
): CheckExtractionFitsResponse {
  const { folder } = context.target;
  const sizeBytes = requestInteger(request.sizeBytes, "size_bytes");
  const problem =
    checkDepth(folder, request.levelCount) ??
    checkQuota(tables, folder.ownerId, sizeBytes) ??
    (request.itemCount === 0 ? undefined : checkEntryLimit(tables, folder.ownerId, request.itemCount));
  if (problem !== undefined) throw queryError(refusalFor(context.account, problem.error));
  if (sizeBytes <= context.freeBytes(tables)) return create(CheckExtractionFitsResponseSchema);
  const shortage = phrase("The server does not have {size} of free space.", { size: formatBytes(sizeBytes) });
  throw new HoldfastError("noSpace", joinSentences(shortage, howToMakeRoom));
}
