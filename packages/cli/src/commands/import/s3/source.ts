/** Sends requests to the S3 server that is being imported. It can send only GET and HEAD, so it never changes anything. */
import { HoldfastError, isHoldfastError, minuteMs } from "@holdfast/base";
import {
  createNodePorts,
  credentialCodes,
  parseXmlItems,
  parseXmlTexts,
  S3Client,
  type S3Access,
  type S3Refusal,
  type S3Request,
  type S3Response,
  type XmlItem,
} from "@holdfast/offsite/node";
import { FinalError } from "../../../transfer/retry.ts";

/** A request that reads from the source. The default method is GET, and the default key is the bucket itself. */
export type Read = Partial<Pick<S3Request, "key" | "query" | "headers" | "isStreamed">> & { readonly method?: "HEAD" };

/** A page has up to 10,000 buckets, and Amazon S3 allows an account a million. */
const bucketPagesMax = 100;
const limits = { idleMsMax: minuteMs, retryMsMax: minuteMs };

/** One bucket on the source. Requests are retried for a minute after temporary errors. */
export class Source {
  readonly bucket: string;
  readonly #client: S3Client;
  readonly #signal: AbortSignal;

  /** An empty `bucket` stands for the server itself. Throws `invalidArgument` if `access` is malformed. */
  constructor(bucket: string, access: S3Access, signal: AbortSignal) {
    this.bucket = bucket;
    this.#client = new S3Client({ kind: "s3", bucket, prefix: "" }, access, createNodePorts(), limits);
    this.#signal = signal;
  }

  /** Returns the response, which may be a refusal. Errors: unavailable, cancelled, unauthenticated (the access key). */
  async ask(read: Read): Promise<S3Response> {
    const response = await this.#send(read);
    const code = response.refusal?.code ?? "";
    if (code === "RequestTimeTooSkewed")
      throw new HoldfastError("unavailable", "The clocks of this computer and of the source differ too much.");
    // This is how the port of MinIO's web console answers S3 requests.
    if (code === "InvalidArgument" && response.headers["location"] !== undefined) throw notS3Error();
    if (!credentialCodes.includes(code)) return response;
    throw new HoldfastError(
      "unauthenticated",
      `The source's access key or its secret is wrong or has expired (${code}).`,
    );
  }

  /** Like `ask`, but throws `FinalError` for a refusal. */
  async read(read: Read): Promise<S3Response> {
    const response = await this.ask(read);
    if (response.refusal !== undefined) throw refusalError(response.refusal);
    return response;
  }

  /** Like `read`, but returns the children of the XML document with this root. */
  async readItems(read: Read, rootName: string): Promise<readonly XmlItem[]> {
    const items = parseXmlItems((await this.read(read)).body, rootName);
    if (items === undefined) throw notS3Error();
    return items;
  }

  async #send(read: Read): Promise<S3Response> {
    const signal = this.#signal;
    try {
      return await this.#client.send({ method: "GET", key: "", ...read, signal });
    } catch (error) {
      if (read.key === undefined || !isHoldfastError(error, "unavailable")) throw error;
      // A server that can't read an object may break the connection. If it still answers, only this object has failed.
      await this.#client.send({ method: "HEAD", key: "", signal });
      throw new FinalError("unavailable", "The source keeps breaking the connection for this object.", {
        cause: error,
      });
    }
  }

  close(): void {
    this.#client.close();
  }
}

/** Returns the error for a refused request. It concerns only one object or bucket. */
export function refusalError({ status, code }: S3Refusal): FinalError {
  const error = (kind: HoldfastError["kind"], text: string) =>
    new FinalError(kind, `${text} (${`HTTP ${status} ${code}`.trim()}).`);
  if (code === "NoSuchBucket") return error("notFound", "The bucket does not exist on the source");
  if (code === "InvalidObjectState")
    return error("precondition", "The object is in an archive storage class, and must be restored on the source first");
  if (status === 401 || status === 403) return error("denied", "The source has denied access");
  return error(status === 404 ? "notFound" : "unavailable", "The source has refused the request");
}

/** Returns the error for a response that no S3 server would send. */
export function notS3Error(): FinalError {
  return new FinalError(
    "unavailable",
    "The source's response is not valid for S3. Check that the endpoint is the URL of its S3 API, and not of its web console.",
  );
}

/** Returns the names of all buckets that the access key can list. Errors: those of `Source.read`. */
export async function listBuckets(access: S3Access, signal: AbortSignal): Promise<readonly string[]> {
  const server = new Source("", access, signal);
  const names: string[] = [];
  try {
    for (let query: Read["query"] = {}, pageCount = 0; query !== undefined; pageCount++) {
      if (pageCount === bucketPagesMax) throw notS3Error();
      const { body } = await server.read({ query });
      const texts = parseXmlTexts(body);
      if (!texts.has("ListAllMyBucketsResult")) throw notS3Error();
      names.push(...(texts.get("ListAllMyBucketsResult/Buckets/Bucket/Name") ?? []));
      const [token = ""] = texts.get("ListAllMyBucketsResult/ContinuationToken") ?? [];
      query = token === "" ? undefined : { "continuation-token": token };
    }
    return names;
  } finally {
    server.close();
  }
}
