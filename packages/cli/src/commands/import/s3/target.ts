/** Reads and writes the bucket in Holdfast. See `holdfast.imports.v1.ObjectImportService`. */
import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Client } from "@connectrpc/connect";
import { errorKinds, HoldfastError, must, sumOf } from "@holdfast/base";
import type { ErrorDetail } from "@holdfast/proto/errors/v1/errors";
import {
  ObjectImportService,
  type ImportedItemSchema,
  type ImportResult,
  type ListOriginsResponse,
} from "@holdfast/proto/imports/v1/objects";
import { Unreadable } from "@holdfast/proto/model/v1/model";
import { ObjectLockSchema } from "@holdfast/proto/model/v1/objects";
import { plainOf } from "@holdfast/proto/plain";
import { edgeClient, type Session } from "../../../session.ts";
import { withRetries } from "../../../transfer/retry.ts";
import { historiesIn, markerOriginId, originPrefixOf, type TargetListing } from "./histories.ts";
import type { TargetItem } from "./plan.ts";

/** The largest object that is sent in a batch. */
export const batchedBytesMax = 768 * 1024;

/** These limits keep a request below the 1 MiB that the gateway and nginx allow. */
const batchLimits = { itemsMax: 128, bytesMax: 900 * 1024 };
/** A batch is sent when no item has arrived for `pauseMs`, or when it has waited this many times. */
const pauseMs = 10;
const pausesMax = 25;
const timeoutMs = 120_000;

type Item = MessageInitShape<typeof ImportedItemSchema>;
type ImportClient = Client<typeof ObjectImportService>;

interface Batch {
  readonly items: Item[];
  sizeBytes: number;
  readonly timer: NodeJS.Timeout;
  readonly results: PromiseWithResolvers<readonly ImportResult[]>;
}

/** A bucket in Holdfast. All calls are retried after temporary errors. */
export class Target {
  readonly session: Session;
  readonly bucket: string;
  /** See `originSuffixOf`. */
  readonly originSuffix: string;
  readonly #client: ImportClient;
  readonly #signal: AbortSignal;
  #batch: Batch | undefined;

  constructor(session: Session, names: Pick<Target, "bucket" | "originSuffix">, signal: AbortSignal) {
    this.session = session;
    this.bucket = names.bucket;
    this.originSuffix = names.originSuffix;
    this.#client = edgeClient(ObjectImportService, session.profile);
    this.#signal = signal;
  }

  /** Calls a method of the service for this bucket. */
  call<Method extends keyof ImportClient>(
    method: Method,
    fields: Omit<Extract<Parameters<ImportClient[Method]>[0], { $typeName?: undefined }>, "bucket">,
  ): ReturnType<ImportClient[Method]> {
    const send = this.#client[method] as (request: object, options: object) => Promise<unknown>;
    const attempt = () => send({ ...fields, bucket: this.bucket }, { signal: this.#signal, timeoutMs });
    return withRetries(attempt, this.#signal) as ReturnType<ImportClient[Method]>;
  }

  /** Lists the keys with a prefix. */
  list(prefix: string): TargetListing {
    return { histories: historiesIn(this.#pages(prefix, 0)), historyOf: (key) => this.historyOf(key) };
  }

  /** Returns the versions and delete markers of one key, oldest first. */
  async historyOf(key: string): Promise<readonly TargetItem[]> {
    for await (const history of historiesIn(this.#pages(key, 100))) return history.key === key ? history.items : [];
    return [];
  }

  async *#pages(prefix: string, limit: number): AsyncGenerator<readonly (TargetItem & { readonly key: string })[]> {
    for (let position: { after?: string; afterVersionId?: string } | undefined = {}; position !== undefined;) {
      const page: ListOriginsResponse = await this.call("listOrigins", { prefix, limit, ...position });
      yield page.versions.map((version) => itemOf(version, this.originSuffix));
      const { nextAfter: after, nextAfterVersionId: afterVersionId } = page;
      position = after === undefined ? undefined : { after, ...(afterVersionId !== undefined && { afterVersionId }) };
    }
  }

  /** Stores a small object or a delete marker together with others, and returns its id. Errors: its refusal. */
  store(item: Item): Promise<bigint> {
    return withRetries(async () => {
      const { items, results } = this.#withRoomFor(encodedBytesMaxOf(item));
      const position = items.push(item) - 1;
      const { itemId, error } = must((await results.promise)[position], "each item has a result");
      if (error !== undefined) throw errorOf(error);
      return itemId;
    }, this.#signal);
  }

  #withRoomFor(sizeBytes: number): Batch {
    const { items = [], sizeBytes: usedBytes = 0 } = this.#batch ?? {};
    const isFull = items.length === batchLimits.itemsMax || usedBytes + sizeBytes > batchLimits.bytesMax;
    if (this.#batch !== undefined && isFull) this.#send();
    this.#batch ??= this.#startBatch();
    this.#batch.sizeBytes += sizeBytes;
    return this.#batch;
  }

  #startBatch(): Batch {
    const items: Item[] = [];
    let [seenCount, pauseCount] = [1, 0];
    const timer = setInterval(() => {
      if (items.length === seenCount || ++pauseCount === pausesMax) this.#send();
      seenCount = items.length;
    }, pauseMs);
    return { items, sizeBytes: 0, timer, results: Promise.withResolvers() };
  }

  #send(): void {
    const { items, timer, results } = must(this.#batch, "only what was gathered is sent");
    this.#batch = undefined;
    clearInterval(timer);
    this.#client
      .importObjects({ bucket: this.bucket, items }, { signal: this.#signal, timeoutMs })
      .then((response) => results.resolve(response.results), results.reject);
  }
}

/** Converts an error inside a response. */
export function errorOf({ kind, message, requestId }: ErrorDetail): HoldfastError {
  // The protocol's enum lists the kinds in the same order, after its unspecified value 0.
  return new HoldfastError(errorKinds[kind - 1] ?? "internal", message, { requestId });
}

function itemOf(version: ListOriginsResponse["versions"][number], originSuffix: string) {
  const { key, itemId = 0n, isDeleteMarker, sizeBytes, origin, unreadable, isRetagged = false } = version;
  // A file that was moved here from another key counts as a change in Holdfast.
  const versionOriginId = origin?.id.startsWith(originPrefixOf(key)) === true ? origin.id.split(" ")[0] : undefined;
  return {
    key,
    itemId,
    isDeleteMarker,
    sizeBytes: Number(sizeBytes),
    originId: isDeleteMarker && origin !== undefined ? markerOriginId(Number(origin.storedAtMs)) : versionOriginId,
    isFromOtherSource: !isDeleteMarker && origin?.id.endsWith(originSuffix) === false,
    isRetagged,
    isLost: unreadable === Unreadable.LOST,
    tagsCrc32: origin?.tagsCrc32 ?? 0,
    lock: origin?.lock && plainOf(ObjectLockSchema, origin.lock),
  };
}

/** Returns an upper bound for the encoded size of an item. A UTF-16 code unit takes at most three bytes. */
function encodedBytesMaxOf({ version, content }: Item): number {
  const { headers = [], tags = [], parts = [] } = version?.metadata ?? {};
  const textLength = sumOf([...headers, ...tags], ({ name = "", value = "" }) => name.length + value.length + 4);
  return (content?.length ?? 0) + 3 * (textLength + (version?.key?.length ?? 0)) + 128 * parts.length + 512;
}
