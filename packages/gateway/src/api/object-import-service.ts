import { HoldfastError, isHoldfastError, must } from "@holdfast/base";
import type { ImportObjectsRequest, ObjectImportService } from "@holdfast/proto/imports/v1/objects";
import type { Call, Handlers } from "./call.ts";
import { errorDetailOf } from "./connect-errors.ts";

const itemsMax = 256;

// Like the rest of the S3 code, these modules are loaded on first use (ADR 95).
const objects = () => import("../s3/import-objects.ts");
const buckets = () => import("../s3/import-buckets.ts");

const writeUnlessDryRun = ({ isDryRun }: { readonly isDryRun: boolean }) => (isDryRun ? "read" : "write");

/** Handles imports from other S3 servers (ADR 115). The masters apply the same access rules as for S3 requests. */
export const objectImportHandlers: Handlers<typeof ObjectImportService> = {
  prepareBucket: {
    requires: writeUnlessDryRun,
    handle: async (request, call) => (await buckets()).prepareBucket(bucketSteps(request, call), request),
  },
  listOrigins: {
    requires: "read",
    handle: async (request, { files }) => (await objects()).listOrigins(files.bucket(request.bucket), request),
  },
  importObjects: { requires: "write", handle: importObjects },
  startObjectUpload: {
    requires: "write",
    handle: async (request, call) =>
      (await objects()).startUpload(bucketSteps(request, call), request, call.gateway.clock.wallMs()),
  },
  completeObjectUpload: {
    requires: "write",
    handle: async (request, { files }) => ({
      itemId: await (await objects()).completeUpload(files.bucket(request.bucket), request),
    }),
  },
  updateObject: {
    requires: "write",
    handle: async (request, call) =>
      (await objects()).updateObject(bucketSteps(request, call), request, call.gateway.clock.wallMs()),
  },
  finishBucket: {
    requires: writeUnlessDryRun,
    async handle(request, call) {
      const results = await (await buckets()).finishBucket(bucketSteps(request, call), request);
      return { results: results.map((one) => ({ ...one, error: one.error && detailOf(one.error, call) })) };
    },
  },
};

/** Returns a function that opens the request's bucket with a new request id each time, as every command needs. */
function bucketSteps({ bucket }: { readonly bucket: string }, { gateway, caller, scope }: Call) {
  let step = 0;
  return () => gateway.files(caller, { ...scope, requestId: `${scope.requestId}-${step++}` }).bucket(bucket);
}

function detailOf(error: HoldfastError, { scope, language }: Call) {
  return errorDetailOf(error, scope.requestId, language);
}

async function importObjects(request: ImportObjectsRequest, call: Call) {
  const { items } = request;
  if (items.length > itemsMax || new Set(items.map(({ version }) => version?.key)).size < items.length)
    throw new HoldfastError(
      "invalidArgument",
      `A request can contain at most ${itemsMax} items, and each needs a different key. Nothing was stored.`,
    );
  const { importMarkers, importObject } = await objects();
  const next = bucketSteps(request, call);
  const markers = items.filter(({ isDeleteMarker }) => isDeleteMarker);
  // All items are written at the same time, so that they share packs and log entries.
  const markerIds = importMarkers(next(), markers);
  const results = items.map(async (item) => {
    try {
      const stored = item.isDeleteMarker ? (await markerIds)[markers.indexOf(item)] : await importObject(next(), item);
      if (isHoldfastError(stored)) throw stored;
      return { itemId: must(stored, "each marker has a result") };
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      return { error: detailOf(error, call) };
    }
  });
  return { results: await Promise.all(results) };
}
