import { must, toHex } from "@holdfast/base";
import { digestsOf } from "@holdfast/runtime/hashes";
import { checksumAlgorithms } from "../fs/uploads/client-checksums.ts";
import { header } from "../http/exchange.ts";
import { placeOf } from "../webdav/addresses.ts";
import type { DavRequest } from "../webdav/dialect.ts";
import { DavError } from "../webdav/errors.ts";

/**
 * Serves PATCH with `X-Recalculate-Hash`, which reads a file and returns its checksum. rclone sends this request if a
 * listing has no checksum for the file.
 */
export async function recalculateHash(request: DavRequest): Promise<void> {
  const { request: incoming, response, scope } = request.exchange;
  const name = header(incoming, "x-recalculate-hash")?.toUpperCase() ?? "";
  const algorithm = checksumAlgorithms.get(name);
  if (algorithm === undefined) {
    const known = [...checksumAlgorithms.keys()].join(", ");
    throw new DavError(
      400,
      `PATCH cannot change files. It requires the X-Recalculate-Hash header with one of these values: ${known}.`,
    );
  }
  const file = await request.files.open({ path: placeOf(request).path });
  const content = file.readUnrecorded({ offsetBytes: 0, lengthBytes: file.sizeBytes }, scope);
  const [digest] = await digestsOf([request.startHash(algorithm)], content);
  response.writeHead(204, { "OC-Checksum": `${name}:${toHex(must(digest, "each hash has a digest"))}` }).end();
}
