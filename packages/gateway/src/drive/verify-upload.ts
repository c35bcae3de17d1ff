import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { equalBytes, HoldfastError, isHoldfastError } from "@holdfast/base";
import { GetUploadRequestSchema, type CommitUpload, type GetUploadResponse } from "@holdfast/proto/master/v1/master";
import { seenBy } from "./actor.ts";
import type { WholeUpload } from "./master-upload.ts";
import type { Caller, Masters, RequestScope } from "./ports.ts";
import { boundedRead, type ReadFileOptions } from "./read-file.ts";

/** Reading more would take longer than clients and proxies wait for the answer to a commit. */
const verifiedBytesMax = 2n ** 30n;

interface VerifyDeps {
  readonly masters: Masters;
  readonly options: ReadFileOptions;
  readonly caller: Caller;
}

/**
 * Reads the stored parts back and compares them with the SHA-256 that the client states for the whole file. Returns the
 * fields that tell the masters so; they name the parts, so that none can be replaced before the commit. Undefined if
 * nothing was verified: the masters then drop the SHA-256, or refuse the commit. Errors: checksumMismatch, unavailable.
 */
export async function verifyUpload(
  deps: VerifyDeps,
  stated: WholeUpload & { readonly uploadId: string },
  scope: RequestScope,
): Promise<Pick<CommitUpload, "isSha256Verified" | "partSha256s"> | undefined> {
  if (stated.sha256.length !== 32 || stated.sizeBytes > verifiedBytesMax) return undefined;
  const { parts = [], layout } = (await findUpload(deps, stated.uploadId, scope)) ?? {};
  const lengthBytes = parts.reduce((sum, part) => sum + part.lengthBytes, 0);
  const isComplete = BigInt(lengthBytes) === stated.sizeBytes && parts.every(({ part }, number) => part === number);
  if (layout === undefined || !isComplete) return undefined;
  const hash = createHash("sha256");
  const whole = { file: { layout, userId: deps.caller.userId }, range: { offsetBytes: 0, lengthBytes } };
  for await (const bytes of boundedRead(deps.options, whole, scope)) hash.update(bytes);
  if (!equalBytes(hash.digest(), stated.sha256))
    throw new HoldfastError(
      "checksumMismatch",
      "The stored parts do not have the SHA-256 that was stated. No file was stored; send the wrong parts again, or cancel the upload.",
    );
  const partSha256s = parts.map((part) => part.sha256);
  const statedParts = stated.partSha256s ?? [];
  const areSame = (one: Uint8Array, number: number) => equalBytes(one, partSha256s[number] ?? new Uint8Array(0));
  const isAgreed = statedParts.length === 0 || (statedParts.length === parts.length && statedParts.every(areSame));
  return isAgreed ? { isSha256Verified: true, partSha256s } : undefined;
}

/** Undefined if it is unknown, as it is when an earlier attempt has committed it. */
async function findUpload(
  { masters, caller }: VerifyDeps,
  uploadId: string,
  scope: RequestScope,
): Promise<GetUploadResponse | undefined> {
  const request = create(GetUploadRequestSchema, { ...seenBy(caller), uploadId, withLayout: true });
  try {
    return await masters.queries.getUpload(request, scope);
  } catch (thrown) {
    if (isHoldfastError(thrown, "notFound")) return undefined;
    throw thrown;
  }
}
