/** Verifies downloaded content against the size, ETag and checksum that the source states. */
import { createHash, hash } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { toHex } from "@holdfast/base";
import { startLocalHash, type HashAlgorithm, type HashStep, type RunningHash } from "@holdfast/runtime/hashes";
import type { SourceItem } from "./plan.ts";

const checksumAlgorithms: readonly HashAlgorithm[] = [
  "crc32",
  "crc32c",
  "crc64nvme",
  "sha1",
  "sha256",
  "sha512",
  "md5",
  "xxhash64",
  "xxhash3",
  "xxhash128",
];

/** The result of a check, with the ETag, checksum and parts to store. */
export interface CheckedContent {
  /**
   * - `verified`: The content matches the ETag or the checksum.
   * - `unverifiable`: The source states nothing that can be checked apart from the size.
   * - `doubtful`: The ETag of a multipart object does not match, but servers do not all compute it in the same way.
   * - `damaged`: The size, the MD5 or the checksum does not match.
   */
  readonly verdict: "verified" | "unverifiable" | "doubtful" | "damaged";
  readonly etag: string;
  /** Identifies the content that was read, unless the verdict is `unverifiable`. */
  readonly digest: string;
  readonly checksum?: { readonly algorithm: string; readonly value: string; readonly type: string };
  readonly parts: { readonly partNumber: number; readonly sizeBytes: bigint; readonly checksum: string }[];
}

interface StatedChecksum {
  readonly algorithm: HashAlgorithm;
  readonly value: string;
  readonly isComposite: boolean;
  readonly hash: RunningHash;
}

/** Checks one download. Call `add` with each piece in order, and then `finish`. */
export class ContentCheck {
  readonly #item: Pick<SourceItem, "etag" | "sizeBytes">;
  readonly #partSizes: readonly number[] | undefined;
  readonly #isEncrypted: boolean;
  readonly #stated: StatedChecksum | undefined;
  readonly #partMd5s: Uint8Array[] = [];
  readonly #partChecksums: Uint8Array[] = [];
  #md5 = createHash("md5");
  #sizeBytes = 0;
  #partBytes = 0;

  /** `partSizes` are the sizes of a multipart object's parts, if they are known. */
  constructor(
    item: Pick<SourceItem, "etag" | "sizeBytes">,
    headers: IncomingHttpHeaders,
    partSizes?: readonly number[],
  ) {
    this.#item = item;
    this.#partSizes = partSizes;
    this.#isEncrypted = headers["x-amz-server-side-encryption"] !== undefined;
    const algorithm = checksumAlgorithms.find((name) => headers[`x-amz-checksum-${name}`] !== undefined);
    if (algorithm === undefined) return;
    const value = String(headers[`x-amz-checksum-${algorithm}`]);
    const isComposite = value.includes("-") || headers["x-amz-checksum-type"] === "COMPOSITE";
    if (!isComposite || partSizes !== undefined)
      this.#stated = { algorithm, value, isComposite, hash: startLocalHash(algorithm) };
  }

  async add(piece: Uint8Array): Promise<void> {
    this.#sizeBytes += piece.length;
    const steps: HashStep[] = [];
    for (let rest = piece; ;) {
      const partSizeBytes = this.#partSizes?.[this.#partMd5s.length] ?? Infinity;
      const taken = rest.subarray(0, partSizeBytes - this.#partBytes);
      this.#md5.update(taken);
      steps.push(taken);
      this.#partBytes += taken.length;
      rest = rest.subarray(taken.length);
      if (this.#partBytes < partSizeBytes) break;
      this.#partMd5s.push(this.#md5.digest());
      [this.#md5, this.#partBytes] = [createHash("md5"), 0];
      if (this.#stated?.isComposite === true) steps.push("finish");
    }
    if (this.#stated !== undefined) this.#partChecksums.push(...(await this.#stated.hash.update(steps)));
  }

  async finish(): Promise<CheckedContent> {
    const { etag, sizeBytes } = this.#item;
    const partSizes = this.#partSizes;
    const digest =
      partSizes === undefined
        ? toHex(this.#md5.digest())
        : `${hash("md5", Buffer.concat(this.#partMd5s))}-${partSizes.length}`;
    const checksum = await this.#matchingChecksum();
    const parts = (partSizes ?? []).map((size, at) => ({
      partNumber: at + 1,
      sizeBytes: BigInt(size),
      checksum: checksum?.type === "COMPOSITE" ? base64Of(this.#partChecksums[at]) : "",
    }));
    // S3 clients take an ETag without a part count for the MD5, so any other value would make them report corruption.
    const isMultipart = /^[\da-f]{32}-\d+$/i.test(etag);
    const result = { etag: isMultipart ? etag : digest, digest, parts, ...(checksum && { checksum }) };
    if (this.#sizeBytes !== sizeBytes) return { ...result, verdict: "damaged" };
    if (checksum === undefined && this.#stated?.isComposite === false) return { ...result, verdict: "damaged" };
    if (checksum !== undefined || digest === etag.toLowerCase()) return { ...result, verdict: "verified" };
    if (this.#isEncrypted) return { ...result, verdict: "unverifiable" };
    if (partSizes !== undefined) return { ...result, verdict: "doubtful" };
    return { ...result, verdict: /^[\da-f]{32}$/i.test(etag) ? "damaged" : "unverifiable" };
  }

  async #matchingChecksum(): Promise<CheckedContent["checksum"]> {
    if (this.#stated === undefined) return undefined;
    const { algorithm, value, isComposite, hash: running } = this.#stated;
    const [digest] = await running.update([...this.#partChecksums, "finish"]);
    if (base64Of(digest) !== value.split("-")[0]) return undefined;
    return { algorithm: algorithm.toUpperCase(), value, type: isComposite ? "COMPOSITE" : "FULL_OBJECT" };
  }
}

function base64Of(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString("base64");
}
