/** The number of buckets into which a node's replicas are divided by chunk id. Each bucket has its own digest. */
export const bucketCount = 256;

/** Digests are below 2^48. */
const digestBytes = 6;

/** Encodes the digests of all buckets for a heartbeat: 6 bytes each, big-endian. */
export function encodeBucketDigests(digests: ArrayLike<number>): Uint8Array {
  const view = new DataView(new ArrayBuffer(bucketCount * digestBytes));
  for (let bucket = 0; bucket < bucketCount; bucket++) {
    const digest = digests[bucket] ?? 0;
    view.setUint16(bucket * digestBytes, Math.floor(digest / 2 ** 32));
    view.setUint32(bucket * digestBytes + 2, digest % 2 ** 32);
  }
  return new Uint8Array(view.buffer);
}

/** Decodes the result of `encodeBucketDigests`. Returns undefined if the input has the wrong length. */
export function decodeBucketDigests(bytes: Uint8Array): readonly number[] | undefined {
  if (bytes.length !== bucketCount * digestBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const digestAt = (position: number): number => view.getUint16(position) * 2 ** 32 + view.getUint32(position + 2);
  return Array.from({ length: bucketCount }, (_, bucket) => digestAt(bucket * digestBytes));
}
