/** Serves thumbnails at the URLs that the apps use, and provides the image properties of listings. */
import { HoldfastError, isHoldfastError, kindOf, parseObject } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Ref } from "../fs/refs.ts";
import { answerThumbnail, mayHaveThumbnail, thumbnailSourceOf } from "../http/answer-thumbnail.ts";
import { header } from "../http/exchange.ts";
import { placeNamed, placeOf } from "../webdav/addresses.ts";
import type { DavRequest, LiveProperty, Resource } from "../webdav/dialect.ts";
import { isFolder } from "../webdav/properties.ts";
import { serveFiles } from "../webdav/serve.ts";
import { isTrue } from "./parameters.ts";
import { entryIdOf } from "./properties.ts";

const smallSidePx = 512;

/** Whether a file may have a thumbnail. The iOS app requests a thumbnail only if this is true. */
export function hasPreview(entry: Entry): boolean {
  return !isFolder(entry) && mayHaveThumbnail(entry.name);
}

/** Answers with the thumbnail of the file that the parameter `fileId` or `file` names. Errors: notFound. */
export async function previewByParameter(request: DavRequest): Promise<void> {
  const { searchParams } = request.exchange.url;
  const path = searchParams.get("file")?.replace(/^\/*/, "/");
  return sendPreview(request, {
    at: path === undefined ? { id: entryIdOf(searchParams.get("fileId") ?? "") } : { path },
  });
}

/** Answers with the thumbnail for a URL that ends with the width, the height and the path. Errors: notFound. */
export function previewByPath(request: DavRequest, [width = "", height = "", path]: readonly string[]): Promise<void> {
  return sendPreview(request, { at: { path: `/${path}` }, sidesPx: [width, height] });
}

/**
 * Answers GET and HEAD of a file's URL. If ownCloud's apps add `preview=1`, they get the thumbnail instead of the file.
 */
export function getFileOrPreview(request: DavRequest): Promise<void> {
  const isPreview = isTrue(request.exchange.url.searchParams.get("preview") ?? undefined);
  return isPreview ? sendPreview(request, { at: { path: placeOf(request).path } }) : serveFiles(request);
}

/**
 * Sends the smallest thumbnail size that covers `sidesPx`. Apps scale and crop the image themselves. Throws `notFound`
 * if the file has no thumbnail.
 */
async function sendPreview(
  { exchange, files, thumbnails }: DavRequest,
  { at, sidesPx }: { readonly at: Ref; readonly sidesPx?: readonly string[] },
): Promise<void> {
  const noThumbnail = new HoldfastError("notFound", "This item has no thumbnail.");
  const sides = sidesPx ?? ["x", "y"].map((name) => exchange.url.searchParams.get(name));
  const wanted = sides.some((side) => Number(side) > smallSidePx) ? "large" : "small";
  const file = await files.open(at).catch((thrown: unknown) => {
    throw isHoldfastError(thrown, "invalidArgument") ? noThumbnail : thrown;
  });
  const missing = await answerThumbnail(thumbnails, exchange, { file, wanted, caching: "private, no-cache" });
  if (missing !== undefined) throw noThumbnail;
}

/**
 * The `nc:metadata-photos-size` property. Without this property, a new Android phone reports a conflict for every photo
 * that has already been uploaded. The app requests the property for one file at a time, so folder listings can omit it
 * and avoid reading images.
 */
export const photoSizeProperty: LiveProperty<Resource> = {
  name: "nc:metadata-photos-size",
  async prepare(request) {
    const { request: incoming, sentPath } = request.exchange;
    const isAboutOneItem = incoming.method === "PROPFIND" && header(incoming, "depth") === "0";
    const place = isAboutOneItem ? placeNamed(request, sentPath) : undefined;
    const isPicture = place?.target !== undefined && kindOf({ kind: "file", name: place.target.name }) === "picture";
    const size = isPicture ? await readSize(request, place.path) : undefined;
    return ({ entry }) => (entry.versionId === size?.versionId ? size.xml : undefined);
  },
};

/**
 * Returns the dimensions of an image in its upright orientation, which is how Android measures images. Returns
 * undefined if the image cannot be read.
 */
async function readSize({ files, thumbnails, exchange: { scope } }: DavRequest, path: string) {
  try {
    const file = await files.open({ path });
    const outcome = await thumbnails.get(thumbnailSourceOf(file, scope.requestId), "tags", scope.signal);
    const { widthPx, heightPx } = (outcome.kind === "made" && parseObject(Buffer.from(outcome.bytes).toString())) || {};
    if (typeof widthPx !== "number" || typeof heightPx !== "number") return undefined;
    return { versionId: file.versionId, xml: `<width>${widthPx}</width><height>${heightPx}</height>` };
  } catch (thrown) {
    // The other properties can still be answered.
    if (isHoldfastError(thrown)) return undefined;
    throw thrown;
  }
}
