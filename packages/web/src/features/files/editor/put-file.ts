import { errorFromHttp, HoldfastError } from "@holdfast/base";
import { gatewayUrl, pageMark } from "../../../lib/base-path.ts";
import { reportSignedOut } from "../../../lib/rpc.ts";

const timeoutMs = 120_000;

interface Destination {
  /** 0 for the user's top folder. */
  readonly parentId: number;
  readonly name: string;
  /** What to do if the name is taken: fail, choose another name, or replace the file if it still has this version. */
  readonly ifTaken: "fail" | "keepBoth" | { readonly versionId: number };
}

interface StoredFile {
  readonly entryId: number;
  readonly parentId: number;
  readonly versionId: number;
  readonly name: string;
}

/**
 * Stores a small file in one request. Errors: nameTaken, precondition (it has another version), unavailable (it may have
 * been stored), and the other refusals of the gateway.
 */
export async function putFile({ parentId, name, ifTaken }: Destination, body: Blob): Promise<StoredFile> {
  const isReplacing = typeof ifTaken === "object";
  const query = `parent=${parentId}&name=${encodeURIComponent(name)}&conflict=${isReplacing ? "fail" : ifTaken}`;
  const headers = new Headers([[...pageMark]]);
  if (isReplacing) headers.set("If-Match", `"v${ifTaken.versionId}"`);
  const request = { method: "PUT", headers, body, signal: AbortSignal.timeout(timeoutMs) };
  const { ok, status, text } = await fetch(gatewayUrl(`api/v1/files?${query}`), request)
    .then(async (answer) => ({ ok: answer.ok, status: answer.status, text: await answer.text() }))
    .catch(() => Promise.reject(new HoldfastError("unavailable", "The connection broke.")));
  if (status === 401) reportSignedOut();
  if (!ok) throw errorFromHttp(status, text);
  const stored = JSON.parse(text) as Readonly<Record<keyof StoredFile, string>>;
  return {
    entryId: Number(stored.entryId),
    parentId: Number(stored.parentId),
    versionId: Number(stored.versionId),
    name: stored.name,
  };
}
