import { counted } from "@holdfast/base";
import { ExtractionState } from "@holdfast/proto/extraction/v1/model";
import { defineCommand, defineController, defineEvent, defineQuery, unannounced } from "../../kernel/feature.ts";
import { ownAccount, permittedByGateway } from "../../kernel/resources.ts";
import { earliestTimeMs } from "../../store/time-key.ts";
import { destination, idOrPath } from "../../tree/access/access.ts";
import { decideCancel, decideClaim, decideExpiry, decideReport, decideStart, readableArchives } from "./decide.ts";
import { checkExtractionFits, getNextExtraction, listExtractions } from "./queries.ts";
import {
  deadlineSet,
  evolveCancelled,
  evolveEnded,
  evolveLeased,
  evolveReleased,
  evolveStarted,
  forgetExtraction,
} from "./state.ts";

const extractionEvent = { ...unannounced, since: "first" } as const;
/** The defaults for an event after which an extraction may be waiting for a gateway. */
const wakesGateways = { ...extractionEvent, changes: () => [{ kind: "extractions" } as const] };

/**
 * Queues the extractions of archives, and leases them to gateways (ADR 117). The gateway that holds the lease stores the
 * files with the ordinary commands.
 */
export const extractionsFeature = [
  defineCommand("startExtraction", {
    since: "first",
    onFullDisk: "refuse",
    identify: ({ entryIds, folderId, subfolderPath }) => [entryIds.join(), folderId, subfolderPath],
    access: ({ entryIds, folderId }) => ({
      account: ownAccount,
      target: destination(folderId || { parentOf: entryIds[0] ?? 0 }),
      archives: readableArchives(entryIds),
    }),
    decide: decideStart,
  }),
  defineCommand("cancelExtraction", {
    since: "first",
    onFullDisk: "allow",
    identify: ({ extractionId }) => [extractionId],
    access: () => ({ account: ownAccount }),
    decide: (tables, { extractionId }, { account }) => decideCancel(tables, extractionId, account),
  }),
  defineCommand("claimExtraction", {
    since: "first",
    onFullDisk: "allow",
    identify: ({ extractionId, leaseId }) => [extractionId, leaseId],
    access: permittedByGateway,
    decide: decideClaim,
  }),
  defineCommand("reportExtraction", {
    since: "first",
    onFullDisk: "allow",
    identify: ({ extractionId, leaseId }) => [extractionId, leaseId],
    access: permittedByGateway,
    decide: decideReport,
  }),

  defineEvent("extractionStarted", {
    ...wakesGateways,
    evolve: evolveStarted,
    describe: ({ extractionId, order }) =>
      `Extraction ${extractionId} of ${counted(order?.archives.length ?? 0, "archive")} was queued`,
  }),
  defineEvent("extractionLeased", {
    ...extractionEvent,
    evolve: evolveLeased,
    describe: ({ extractionId }) => `Extraction ${extractionId} is running`,
  }),
  defineEvent("extractionReleased", {
    ...wakesGateways,
    evolve: evolveReleased,
    describe: ({ extractionId }) => `Extraction ${extractionId} was interrupted, and is waiting for a gateway`,
  }),
  defineEvent("extractionCancelled", {
    ...extractionEvent,
    evolve: evolveCancelled,
    describe: ({ extractionId }) => `Extraction ${extractionId} is being cancelled`,
  }),
  defineEvent("extractionEnded", {
    ...wakesGateways,
    evolve: evolveEnded,
    describe: ({ extractionId, report }) =>
      `Extraction ${extractionId} ${report?.state === ExtractionState.DONE ? "is complete" : "was stopped"}`,
  }),
  defineEvent("extractionForgotten", {
    ...extractionEvent,
    evolve: forgetExtraction,
    describe: ({ extractionId }) => `The record of extraction ${extractionId} was deleted`,
  }),

  defineQuery("getNextExtraction", { access: permittedByGateway, answer: getNextExtraction, files: "none" }),
  defineQuery("listExtractions", { access: () => ({ account: ownAccount }), answer: listExtractions, files: "none" }),
  defineQuery("checkExtractionFits", {
    access: ({ folderId }) => ({ account: ownAccount, target: destination(idOrPath(folderId)) }),
    answer: checkExtractionFits,
    files: "none",
  }),

  defineController("extraction-expiry", {
    interval: "purgeIntervalMs",
    dueAtMs: (tables) => earliestTimeMs(tables, deadlineSet),
    decide: (tables, { atMs }) => decideExpiry(tables, atMs),
  }),
];
