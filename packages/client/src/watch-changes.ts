import { create } from "@bufbuild/protobuf";
import { WatchRequestSchema, WatchService, type WatchResponse } from "@holdfast/proto/master/v1/watch";
import type { LeaderCaller, Network } from "@holdfast/rpc";
import { linkAbort } from "@holdfast/runtime";
import type { OwnMaster } from "./own-master.ts";

export interface WatchDeps {
  readonly caller: LeaderCaller;
  readonly own: OwnMaster;
  readonly network: Network;
}

/**
 * Implements `MasterClient.watch`. It reads the changes from the master on this machine while that master is current,
 * and otherwise from the leader. When the choice changes, it continues at the other master without a gap.
 */
export async function* watchChanges(
  { caller, own, network }: WatchDeps,
  fromIndex: bigint,
  signal: AbortSignal,
): AsyncGenerator<WatchResponse> {
  const wanted = (): string => own.watchAddress ?? caller.leaderAddress();
  let lastIndex = fromIndex;
  for (;;) {
    const address = wanted();
    const stop = linkAbort(signal);
    // Do not wait for the stream to break. If its master is paused or offline, that would take many seconds.
    const stopIfUnwanted = (): void => (wanted() === address ? undefined : stop.abort());
    const subscriptions = [caller.onNewLeader(stopIfUnwanted), own.onWatchAddress(stopIfUnwanted)];
    try {
      const request = create(WatchRequestSchema, { fromIndex: lastIndex });
      for await (const message of network.client(WatchService, address).watch(request, { signal: stop.signal })) {
        lastIndex = message.index;
        own.noteActivity();
        yield message;
        if (wanted() !== address) break;
      }
      if (own.watchAddress === address && !signal.aborted && !stop.signal.aborted) own.noteFailure();
    } catch (error) {
      if (signal.aborted) throw error;
      if (stop.signal.aborted) continue;
      if (own.watchAddress === address) own.noteFailure();
      if (wanted() !== address) continue;
      caller.learn(undefined);
      throw error;
    } finally {
      for (const unsubscribe of subscriptions) unsubscribe();
      stop.release();
    }
    if (signal.aborted || wanted() === address) return;
  }
}
