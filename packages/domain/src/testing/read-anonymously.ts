import { isHoldfastError, type LinkPrincipal } from "@holdfast/base";
import type { GetObjectResponse } from "@holdfast/proto/master/v1/s3";
import type { DomainWorld } from "./domain-world.ts";

/** Returns the principal of an unsigned S3 request that uses a link. */
export function anonymousVisitor(linkId: number, entryId: number): LinkPrincipal {
  return { kind: "link", role: "anonymous", linkId, entryId, visitorId: 1, passwordRevision: 0, senderName: "" };
}

/** Reads an object as a gateway does for an unsigned request. Returns undefined if it is private or missing. */
export function readAnonymously(world: DomainWorld, bucket: string, key: string): GetObjectResponse | undefined {
  const { linkId, entryId } = world.ask({ kind: "cluster" }, "resolvePublicBucket", { bucket, key });
  if (linkId === 0n) return undefined;
  try {
    return world.ask(anonymousVisitor(Number(linkId), Number(entryId)), "getObject", { bucket, key, withLayout: true });
  } catch (thrown) {
    if (isHoldfastError(thrown, "notFound")) return undefined;
    throw thrown;
  }
}
