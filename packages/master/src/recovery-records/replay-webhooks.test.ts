import { asAccount } from "@holdfast/base";
import { decide } from "@holdfast/domain";
import { accountByEmail } from "@holdfast/domain/kernel";
import { listDestinations, queuedEventTable, queueOf } from "@holdfast/domain/s3";
import { expect, it } from "vitest";
import { checkRestored, History } from "../testing/recorded-history.ts";

it("a restore keeps the waiting events, reports the replayed files, and brings back no removed destination", async () => {
  const history = new History();
  const { world } = history;
  const { userId, rootId } = history.account;
  const bucketId = world.folder(userId, rootId, "bucket");
  const settings = { userId, isNew: true, allowedEmails: [], sealedEndpoint: Uint8Array.of(1) };
  for (const name of ["kept", "removed"]) world.must({ kind: "setWebhookDestination", name, ...settings });
  const rule = {
    id: "",
    arn: "arn:minio:sqs::kept:webhook",
    eventTypes: ["s3:ObjectCreated:*"],
    prefix: "",
    suffix: "",
  };
  const subscriptions = [{ ...rule, destinationId: 0, subscriberId: 0 }];
  const command = { kind: "setSubscriptions", bucket: "bucket", subscriptions } as const;
  const subscribed = decide(world.tables, command, asAccount(userId), world.context);
  if (subscribed.ok) world.apply(subscribed.value);
  history.save(bucketId, "before");
  const backup = await history.backUp();
  history.save(bucketId, "after");
  world.must({ kind: "removeWebhookDestination", name: "removed" });
  await history.fetch();

  await history.recover(backup);
  const { tables } = backup;
  expect(listDestinations(tables).map(({ name }) => name)).toEqual(["kept"]);
  const sequences = Array.from({ length: queueOf(tables, 1).endSequence - 1 }, (_, at) => at + 1);
  expect(sequences.map((sequence) => tables.get(queuedEventTable, [1, sequence])?.key)).toEqual(["before", "after"]);
  await checkRestored(backup);
});

it("a restore keeps the address of an account that was taken over after the backup", async () => {
  const history = new History();
  const { userId } = history.account;
  const backup = await history.backUp();
  history.world.fold([{ kind: "userEmailChanged", userId, email: "new@example.org" }]);
  await history.fetch();
  await history.recover(backup);
  const ids = ["ann@example.org", "new@example.org"].map((email) => accountByEmail(backup.tables, email)?.userId);
  expect(ids).toEqual([undefined, userId]);
  await checkRestored(backup);
});
