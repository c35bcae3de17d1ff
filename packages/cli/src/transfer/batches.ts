import { fitsPutFiles, isHoldfastError, minuteMs, must } from "@holdfast/base";

const gatherMs = 20;
/** Batches are tried again after this time, because `holdfast sync` runs for weeks. */
const refusalMs = 10 * minuteMs;

/** How long a batch waits for its response. */
export const batchTimeoutMs = 60_000;

/** The items that have been collected for the next request. */
interface Batch<Request, Response> {
  readonly request: Request;
  itemCount: number;
  sizeBytes: number;
  readonly timer: NodeJS.Timeout;
  /** Resolves to the server's response, or to undefined if the request failed. */
  readonly answer: PromiseWithResolvers<Response | undefined>;
}

/** Collects the items that arrive within `gatherMs`, and sends them in one request. It does not report errors. */
export class Batches<Request, Response> {
  readonly #newRequest: () => Request;
  readonly #send: (request: Request) => Promise<Response>;
  #batch: Batch<Request, Response> | undefined;
  #refusedAtMs = -Infinity;

  constructor(newRequest: () => Request, send: (request: Request) => Promise<Response>) {
    this.#newRequest = newRequest;
    this.#send = send;
  }

  /** Whether a batch has recently failed with an error that is likely to recur. If so, the caller should add no more items. */
  get isRefused(): boolean {
    return performance.now() - this.#refusedAtMs < refusalMs;
  }

  /** Returns the batch to whose request the caller must add one item of this size. A full batch is sent first. */
  withRoomFor(sizeBytes: number): Pick<Batch<Request, Response>, "request" | "answer"> {
    const open = this.#batch;
    if (open !== undefined && !fitsPutFiles(open.itemCount + 1, open.sizeBytes + sizeBytes)) this.#flush();
    this.#batch ??= {
      request: this.#newRequest(),
      itemCount: 0,
      sizeBytes: 0,
      timer: setTimeout(() => this.#flush(), gatherMs),
      answer: Promise.withResolvers(),
    };
    this.#batch.itemCount++;
    this.#batch.sizeBytes += sizeBytes;
    return this.#batch;
  }

  #flush(): void {
    const { request, timer, answer } = must(this.#batch, "only what was gathered is sent");
    this.#batch = undefined;
    clearTimeout(timer);
    this.#send(request).then(answer.resolve, (error: unknown) => {
      if (!isHoldfastError(error, "unavailable", "tooBusy")) this.#refusedAtMs = performance.now();
      answer.resolve(undefined);
    });
  }
}
