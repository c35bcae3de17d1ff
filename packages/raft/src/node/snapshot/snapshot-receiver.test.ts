import { crc32 } from "node:zlib";
import { create } from "@bufbuild/protobuf";
import { HoldfastError, must } from "@holdfast/base";
import { createRecordingLogger, silentLogger } from "@holdfast/observability";
import {
  InstallSnapshotRequestSchema,
  OfferSnapshotRequestSchema,
  type InstallSnapshotRequest,
  type OfferSnapshotRequest,
} from "@holdfast/proto/raft/v1/raft";
import { createSimWorld } from "@holdfast/runtime/sim";
import { describe, expect, it, vi } from "vitest";
import { RecordingStateMachine } from "../../../test/sim-cluster.ts";
import type { LogIndex, PeerId, Term } from "../../core/types.ts";
import { encodePosition } from "../../transport/position-codec.ts";
import { chainOf } from "./snapshot-chain.ts";
import { SnapshotReceiver } from "./snapshot-receiver.ts";

function offerOf(id: number, index: number): OfferSnapshotRequest {
  const membership = {
    voters: [1, 2] as PeerId[],
    votersOutgoing: [],
    learners: [],
    learnersNext: [],
    autoLeave: false,
  };
  const meta = { index: index as LogIndex, term: 1 as Term, membership, context: new Uint8Array(0) };
  const snapshotId = new Uint8Array(16).fill(id);
  return create(OfferSnapshotRequestSchema, {
    clusterId: "c",
    from: 1,
    to: 2,
    term: 1n,
    snapshotId,
    position: encodePosition(meta),
  });
}

async function* piecesOf(id: number): AsyncGenerator<InstallSnapshotRequest> {
  const data = new TextEncoder().encode("[]");
  const snapshotId = new Uint8Array(16).fill(id);
  const chain = chainOf(new Uint8Array(0), data);
  yield create(InstallSnapshotRequestSchema, { snapshotId, piece: 0, data, chain, crc32: crc32(data) });
  yield create(InstallSnapshotRequestSchema, { snapshotId, piece: 1, chain, isLast: true });
}

describe("the receiver of snapshots", () => {
  it("accepts no other snapshot while one is being installed", async () => {
    const { timers } = createSimWorld(1).machine("m").startProcess();
    const put = Promise.withResolvers<boolean>();
    const handedOver = Promise.withResolvers<void>();
    const receiver = new SnapshotReceiver({
      stateMachine: new RecordingStateMachine(10),
      timers,
      logger: silentLogger,
      clusterId: "c",
      self: 2 as PeerId,
      position: () => ({ term: 1 as Term, commitIndex: 3 as LogIndex }),
      keptMs: 1000,
      installer: {
        offer: () => {
          handedOver.resolve();
          return put.promise;
        },
      },
    });
    expect(await receiver.offerSnapshot(offerOf(1, 10))).toMatchObject({ isWanted: true });
    const installed = receiver.installSnapshot(piecesOf(1));
    await handedOver.promise;
    for (const id of [1, 2])
      await expect(receiver.offerSnapshot(offerOf(id, 20))).rejects.toMatchObject({ kind: "unavailable" });
    put.resolve(true);
    expect(await installed).toMatchObject({ isInstalled: true });
    expect(await receiver.offerSnapshot(offerOf(2, 20))).toMatchObject({ isWanted: true });
    await receiver.stop();
  });

  it("logs a failure to discard a snapshot, and still reports why it was discarded", async () => {
    let expire = (): void => undefined;
    const { timers } = createSimWorld(1).machine("m").startProcess();
    vi.spyOn(timers, "after").mockImplementation((_delayMs, callback) => {
      expire = callback;
      return { cancel: () => undefined };
    });
    const stateMachine = new RecordingStateMachine(10);
    vi.spyOn(must(stateMachine.snapshots, "it supports snapshots"), "begin").mockResolvedValue({
      add: () => Promise.reject(new HoldfastError("noSpace", "The disk is full.")),
      install: () => expect.fail("the snapshot is never complete"),
      discard: () => Promise.reject(new HoldfastError("diskFailed", "The disk has failed.")),
    });
    const logger = createRecordingLogger();
    const receiver = new SnapshotReceiver({
      stateMachine,
      timers,
      logger,
      clusterId: "c",
      self: 2 as PeerId,
      position: () => ({ term: 1 as Term, commitIndex: 3 as LogIndex }),
      keptMs: 1000,
      installer: { offer: () => expect.fail("the snapshot is never complete") },
    });
    await receiver.offerSnapshot(offerOf(1, 10));
    expire();
    await receiver.offerSnapshot(offerOf(2, 20));
    await expect(receiver.installSnapshot(piecesOf(2))).rejects.toMatchObject({ kind: "noSpace" });
    expect(logger.records.filter(({ event }) => event === "raft.snapshot_discard_failed")).toHaveLength(2);
  });
});
