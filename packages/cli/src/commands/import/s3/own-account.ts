/** Notices that the source is the account that is being imported into, which would duplicate every version. */
import { isHoldfastError } from "@holdfast/base";
import { parseXmlTexts, type S3Access } from "@holdfast/offsite/node";
import { findEntry } from "../../../remote-path.ts";
import type { Session } from "../../../session.ts";
import { withRetries } from "../../../transfer/retry.ts";
import { Source } from "./source.ts";

/**
 * Returns whether the source's key is one of the user's own keys on this Holdfast. The first S3 key can have the same id
 * as a key on another server, so a bucket must also have the name and the creation time of one of the user's folders.
 * Returns false if the user may not list their keys. Errors: those of `Source.ask`.
 */
export async function isOwnAccount(session: Session, access: S3Access, signal: AbortSignal): Promise<boolean> {
  if (!(await ownKeyIds(session, signal)).includes(access.accessKeyId)) return false;
  const server = new Source("", access, signal);
  const { body } = await server.ask({}).finally(() => server.close());
  const texts = parseXmlTexts(body);
  const [names = [], dates = []] = ["Name", "CreationDate"].map((field) =>
    texts.get(`ListAllMyBucketsResult/Buckets/Bucket/${field}`),
  );
  for (const [position, name] of names.entries()) {
    const createdAtMs = (await findEntry(session, `/${name}`))?.createdAtMs;
    if (createdAtMs !== undefined && Date.parse(dates[position] ?? "") === Number(createdAtMs - (createdAtMs % 1000n)))
      return true;
  }
  return false;
}

async function ownKeyIds({ security }: Session, signal: AbortSignal): Promise<readonly string[]> {
  try {
    const { appPasswords } = await withRetries(() => security.listAppPasswords({}, { signal }), signal);
    return appPasswords.map(({ accessKeyId }) => accessKeyId);
  } catch (error) {
    if (isHoldfastError(error, "denied")) return [];
    throw error;
  }
}
