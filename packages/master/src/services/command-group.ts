import { create } from "@bufbuild/protobuf";
import { encodePhrase, HoldfastError, isDeepKey, isHoldfastError } from "@holdfast/base";
import type { ErrorKind as WireErrorKind } from "@holdfast/proto/errors/v1/errors";
import {
  ExecuteGroupResponseSchema,
  type ExecuteGroupRequest,
  type ExecuteGroupResponse,
  type ExecuteRequest,
  type ExecuteResponse,
} from "@holdfast/proto/master/v1/commands";
import { errorKindToWire, retryClassOf } from "@holdfast/rpc";

/** A file changes at most about six rows, so a group of this size stays below a thousand rows. */
const requestsMax = 128;

/** Validates a group, and sets its pack as the chunk of each file that is stored in it. Errors: `invalidArgument`. */
export function requestsOfGroup({ requests, pack }: ExecuteGroupRequest): readonly ExecuteRequest[] {
  if (requests.length > requestsMax || !requests.every((one) => one.actor === requests[0]?.actor && fitsInGroup(one)))
    throw new HoldfastError(
      "invalidArgument",
      `A group has at most ${requestsMax} folders and small files of one actor. Nothing was changed.`,
    );
  for (const request of requests) {
    const command = request.command?.command;
    if (pack !== undefined && command?.case === "commitFile" && command.value.extent !== undefined)
      command.value.chunks = [pack];
  }
  return requests;
}

/** Whether a command that comes alone creates a folder, or a file of at most one chunk with the folders of its key. */
export function isOneSmallChange(request: ExecuteRequest): boolean {
  return isSmall(request, 1);
}

function fitsInGroup(request: ExecuteRequest): boolean {
  const command = request.command?.command;
  return isSmall(request, 0) && !(command?.case === "commitFile" && isDeepKey(command.value.object?.key));
}

function isSmall(request: ExecuteRequest, chunksMax: number): boolean {
  const command = request.command?.command;
  const isFolderOrFile =
    command?.case === "createFolder" || (command?.case === "commitFile" && command.value.chunks.length <= chunksMax);
  return isFolderOrFile && command.value.createParents !== true;
}

/** Collects answers and refusals. Throws any other error, after which the caller repeats the whole group. */
export function answerOfGroup(results: readonly PromiseSettledResult<ExecuteResponse>[]): ExecuteGroupResponse {
  const answers = results.map((result) => {
    if (result.status === "fulfilled") return { answer: { case: "done", value: result.value } } as const;
    const error: unknown = result.reason;
    if (!isHoldfastError(error) || error.kind === "internal" || retryClassOf(error.kind) !== "never") throw error;
    const kind = errorKindToWire(error.kind) as WireErrorKind;
    const value = { kind, message: error.message, phraseJson: encodePhrase(error.phrase), reason: error.reason ?? "" };
    return { answer: { case: "refusal", value } } as const;
  });
  return create(ExecuteGroupResponseSchema, { answers });
}
