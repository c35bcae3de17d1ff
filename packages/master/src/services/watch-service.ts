import { create } from "@bufbuild/protobuf";
import { HoldfastError, joinAddress, secondMs, splitAddress } from "@holdfast/base";
import {
  ClaimGatewayNameResponseSchema,
  KeepAwakeResponseSchema,
  WatchResponseSchema,
  WatchService,
  type WatchRequest,
  type WatchResponse,
} from "@holdfast/proto/master/v1/watch";
import { serve, type CallContext, type ServedService } from "@holdfast/rpc";
import type { Rest } from "@holdfast/runtime";
import type { IdentityObserver } from "../observed/identity-observer.ts";
import { requireLeader, type Leadership } from "../observed/leadership.ts";
import type { ChangeFeed, FeedMessage } from "../projections/change-feed.ts";

/** It is longer than the pauses between the requests of the Admin pages. */
const keepAwakeMs = 6 * secondMs;

interface WatchSources {
  readonly leadership: Leadership;
  readonly identities: IdentityObserver;
  readonly machineRest: Rest;
}

/**
 * Creates the service that streams the change feed. Followers serve it too. A call fails with `tooBusy` if the master
 * has too many watchers, and with `invalidArgument` if the log index is out of range.
 */
export function createWatchService(
  feed: ChangeFeed,
  { leadership, identities, machineRest }: WatchSources,
  watchersMax = 1024,
): ServedService {
  let watcherCount = 0;
  return serve(WatchService, {
    async claimGatewayName({ name, runId, port }, { peer }) {
      requireLeader(leadership);
      const address = joinAddress(splitAddress(peer).host, port);
      const refusal = identities.judge({ role: "gateway", id: name, name, runId, address });
      // A gateway that has moved need not wait, because nothing depends on its address.
      if (refusal?.reason === "DuplicateIdentity") throw refusal;
      return create(ClaimGatewayNameResponseSchema);
    },

    async keepAwake() {
      machineRest.keepAwake(keepAwakeMs);
      return create(KeepAwakeResponseSchema);
    },

    async *watch(request: WatchRequest, context: CallContext): AsyncGenerator<WatchResponse, void, undefined> {
      if (request.fromIndex > BigInt(Number.MAX_SAFE_INTEGER))
        throw new HoldfastError("invalidArgument", "The log index to watch from is out of range.");
      if (watcherCount >= watchersMax) {
        const message = `This master has reached its limit of ${watchersMax} watchers. Use another master, or try again later.`;
        throw new HoldfastError("tooBusy", message);
      }
      watcherCount += 1;
      try {
        for await (const message of feed.watch(Number(request.fromIndex), context.signal)) yield toWire(message);
      } finally {
        watcherCount -= 1;
      }
    },
  });
}

function toWire(message: FeedMessage): WatchResponse {
  if (message.kind === "reset")
    return create(WatchResponseSchema, { index: BigInt(message.index), isReset: true, atMs: BigInt(message.atMs) });
  const { index, atMs, changes } = message.item;
  return create(WatchResponseSchema, { index: BigInt(index), atMs: BigInt(atMs), changes: [...changes] });
}
