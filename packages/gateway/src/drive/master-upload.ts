import { create } from "@bufbuild/protobuf";
import {
  AbortUploadSchema,
  CommitUploadSchema,
  StartUploadSchema,
  StoreUploadPartSchema,
  type CommitUpload,
  type ExecuteResponse,
  type StartUpload,
} from "@holdfast/proto/master/v1/master";
import { onBehalfOf } from "./actor.ts";
import { placing } from "./placing.ts";
import type { Caller, Masters, RequestScope, WrittenBytes } from "./ports.ts";
import type { SaveContent } from "./save-content.ts";

/** The future file and the size of its parts. */
export type UploadPlan = Pick<
  StartUpload,
  "parentId" | "name" | "conflict" | "ifVersionId" | "modifiedAtMs" | "sizeBytes" | "partSizeBytes"
>;

/** What is only known when all parts were sent. */
export interface WholeUpload extends Pick<CommitUpload, "sizeBytes" | "sha256" | "clientChecksums"> {
  /** See `CommitUpload`. */
  readonly partSha256s?: Uint8Array[];
}

/** Commands for one upload in parts. Each is idempotent by its scope's request id. */
export class MasterUpload {
  readonly #masters: Masters;
  readonly #caller: Caller;
  readonly #uploadId: string;

  constructor(masters: Masters, caller: Caller, uploadId: string) {
    this.#masters = masters;
    this.#caller = caller;
    this.#uploadId = uploadId;
  }

  /** Returns the size of the parts, which an earlier attempt may have set. Errors: notFound, nameTaken, invalidArgument. */
  async start(plan: UploadPlan, scope: RequestScope): Promise<number> {
    const value = create(StartUploadSchema, { ...plan, ...this.#key() });
    const { outcome } = await this.#masters.execute({ case: "startUpload", value }, onBehalfOf(this.#caller, scope));
    return outcome?.partSizeBytes ?? plan.partSizeBytes;
  }

  /**
   * Registers a part that is durable on the nodes; `part` starts at 0. Errors: notFound, unavailable (send it again).
   */
  async storePart(part: number, { chunks, sizeBytes, sha256 }: WrittenBytes, scope: RequestScope): Promise<void> {
    const content = { part, sha256, chunks: [...chunks], lengthBytes: sizeBytes };
    const value = create(StoreUploadPartSchema, { ...content, ...this.#key() });
    await placing(this.#masters.execute({ case: "storeUploadPart", value }, onBehalfOf(this.#caller, scope)));
  }

  /** Makes the file visible. Errors: notFound, precondition (parts missing), checksumMismatch, nameTaken, invalidArgument. */
  async commit(
    whole: WholeUpload & Pick<CommitUpload, "wholeFile" | "isSha256Verified">,
    saveContent: SaveContent,
    scope: RequestScope,
  ): Promise<ExecuteResponse> {
    const value = create(CommitUploadSchema, { ...whole, ...this.#key() });
    return saveContent(
      this.#caller,
      (options) => this.#masters.execute({ case: "commitUpload", value }, options),
      scope,
    );
  }

  /** Deletes the upload; does nothing if it does not exist. */
  async abort(scope: RequestScope): Promise<void> {
    const value = create(AbortUploadSchema, this.#key());
    await this.#masters.execute({ case: "abortUpload", value }, onBehalfOf(this.#caller, scope));
  }

  #key(): { readonly uploadId: string; readonly userId: bigint } {
    return { uploadId: this.#uploadId, userId: this.#caller.userId };
  }
}
