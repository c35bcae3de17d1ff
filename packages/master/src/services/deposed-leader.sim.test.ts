import { create } from "@bufbuild/protobuf";
import { handledElsewhere, must } from "@holdfast/base";
import { CommandService, ExecuteRequestSchema } from "@holdfast/proto/master/v1/commands";
import { CreateFolderSchema, PurgeEntrySchema } from "@holdfast/proto/master/v1/entries";
import { expect, test } from "vitest";
import { clusterOf, userOf } from "../../test/sim-files.ts";
import { addressOf } from "../../test/sim-masters.ts";
import { principalOfUser } from "../testing/wire-principal.ts";

// With most seeds, the former leader has not stepped down yet when the last request arrives.
test.each([1, 2, 3])("a deposed leader does not claim that a deleted folder exists (seed %i)", async (seed) => {
  const { cluster } = await clusterOf(seed);
  const { world, network } = cluster;
  const { userId, parentId } = await userOf(cluster);
  const former = await cluster.leader();
  const followers = [...cluster.masters.values()].filter(({ id }) => id !== former.id);
  const machineOf = ({ id }: { readonly id: number }): string => `master-${id}`;
  const ensureFolderAtFormer = (name: string, requestId: string) => {
    const value = create(CreateFolderSchema, { userId, parentId, name, keepExisting: true });
    const fields = { requestId, actor: "gateway:test", principal: principalOfUser(value) };
    const request = create(ExecuteRequestSchema, { ...fields, command: { command: { case: "createFolder", value } } });
    return cluster.client.client(CommandService, addressOf(former.id)).execute(request, { timeoutMs: 20_000 });
  };
  const { outcome } = await world.settle(ensureFolderAtFormer("a", "first"), 5000);
  const { entryId } = must(outcome, "the folder was created");

  // The followers receive one more batch, but the network delays their acknowledgements.
  const { lastIndex } = former.master.raft.status();
  ensureFolderAtFormer("b", "in-flight").catch(handledElsewhere);
  await world.runUntil(() => followers.every(({ master }) => master.raft.status().lastIndex > lastIndex), 5000);
  network.partition([machineOf(former)], followers.map(machineOf));
  const findSuccessor = () => followers.find(({ master }) => master.raft.status().isReadyLeader);
  await world.runUntil(() => findSuccessor() !== undefined, 5000);
  const successor = must(findSuccessor(), "another master was elected");
  cluster.caller.learn(addressOf(successor.id));
  await cluster.execute({ case: "purgeEntry", value: create(PurgeEntrySchema, { userId, entryId }) });

  const answer = ensureFolderAtFormer("a", "last");
  answer.catch(handledElsewhere);
  await world.runFor(1);
  for (const follower of followers) if (follower !== successor) network.unblock(machineOf(follower), machineOf(former));
  await expect(world.settle(answer, 25_000)).rejects.toMatchObject({ kind: "notLeader" });
});
