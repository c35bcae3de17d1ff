import { ignoringKinds, kindOf, parseObject } from "@holdfast/base";
import { thumbnailSourceOf } from "../http/answer-thumbnail.ts";
import { header } from "../http/exchange.ts";
import { placeNamed } from "../webdav/addresses.ts";
import type { DavRequest, LiveProperty, Resource } from "../webdav/dialect.ts";

/** The dimensions of one version of an image, as the content of the property's XML element. */
interface PhotoSize {
  readonly versionId: bigint;
  readonly xml: string;
}

/**
 * These errors would occur again on a retry, so the response omits the size and still reports the other properties. Any
 * other error fails the request, because a missing size would make the app report a conflict that does not exist.
 */
const ignoringLastingErrors = ignoringKinds("notFound", "invalidArgument", "denied", "dataLoss");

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
    const size = isPicture ? await readSize(request, place.path).catch(ignoringLastingErrors) : undefined;
    return ({ entry }) => (entry.versionId === size?.versionId ? size.xml : undefined);
  },
};

/**
 * Returns the dimensions of an image in its upright orientation, which is how Android measures images. Returns
 * undefined if the image cannot be decoded.
 */
async function readSize({ files, thumbnails, exchange }: DavRequest, path: string): Promise<PhotoSize | undefined> {
  const { requestId, signal } = exchange.scope;
  const file = await files.open({ path });
  if (file.entry.isAppData === true) return undefined;
  const outcome = await thumbnails.get(thumbnailSourceOf(file, requestId), "tags", signal);
  if (outcome.kind !== "made") return undefined;
  const { widthPx, heightPx } = parseObject(Buffer.from(outcome.bytes).toString()) ?? {};
  if (typeof widthPx !== "number" || typeof heightPx !== "number") return undefined;
  return { versionId: file.versionId, xml: `<width>${widthPx}</width><height>${heightPx}</height>` };
}
