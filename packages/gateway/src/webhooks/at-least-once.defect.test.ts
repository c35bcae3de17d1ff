import { create } from "@bufbuild/protobuf";
import { SubscriptionSchema } from "@holdfast/proto/webhooks/v1/model";
import type { SimProcess } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { withPlanted } from "../../../../tests/defects/src/planted.ts";
import { apiOf } from "../testing/calls.ts";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";
import { webhookDefects } from "../testing/webhook-defects.ts";
import type { PostWebhook } from "./deps.ts";

const names = Array.from({ length: 6 }, (_, number) => `folder-${number}`);
const expected = names.map((name) => `bucket/${name}/`);

/** What happens to each request in turn. The requests after these succeed. */
const faults = ["none", "error", "none", "killSenderBefore", "none", "killLeader", "killSenderAfter"] as const;

/** Creates objects while senders and the leader are killed in the middle of requests. Returns the accepted keys. */
async function deliverThroughFaults(): Promise<readonly string[]> {
  const accepted: string[] = [];
  let requestCount = 0;
  const receiverFor =
    (process: SimProcess): PostWebhook =>
    async ({ body }) => {
      const fault = faults[requestCount++];
      if (fault === "error") return 500;
      if (fault !== "killSenderBefore") accepted.push((JSON.parse(body) as { Key: string }).Key);
      if (fault === "killLeader") simulated.setMastersDown(true);
      if (fault === "killLeader") simulated.process.timers.after(1000, () => simulated.setMastersDown(false));
      if (fault?.startsWith("killSender") === true) {
        process.crash();
        simulated.process.timers.after(100, () => simulated.addGateway());
      }
      await process.timers.sleep(1);
      return 200;
    };
  // Only the second gateway sends, so that the first one can keep writing.
  const postWebhookOf = (name: string, process: SimProcess) =>
    name === "gateway-2" ? receiverFor(process) : undefined;
  const simulated = await startSimulatedGateway({}, { postWebhookOf, nodeCount: 2 });
  const { gateway, world, settle, scope } = simulated;
  const { caller } = await simulated.signIn();
  const api = () => apiOf(gateway, caller, scope());
  const bucket = () => gateway.files(caller, scope()).bucket("bucket");
  await settle(api().setDestination({ name: "app", url: "http://app.example.org", isNew: true }));
  await settle(bucket().create());
  const rule = { arn: "arn:minio:sqs::app:webhook", eventTypes: ["s3:ObjectCreated:*"] };
  await settle(bucket().subscribe([create(SubscriptionSchema, rule)]));
  const { entryId: parentId } = await settle(bucket().stat());
  for (const name of names) await settle(api().createFolder({ parentId: BigInt(parentId), name }));
  simulated.addGateway();
  const backlog = async () => (await settle(api().listDestinations({}))).destinations[0]?.status?.backlogCount;
  for (let round = 0; round < 60 && (await backlog()) !== 0; round++) await world.runFor(3000);
  return accepted;
}

test("every event arrives, in order, although the leader and the senders are killed", async () => {
  const accepted = await deliverThroughFaults();
  expect([...new Set(accepted)]).toEqual(expected);
  expect(accepted.length).toBeGreaterThan(expected.length);
});

test.each(webhookDefects)("the planted defect $name loses events", async ({ name }) => {
  const accepted = [...new Set(await withPlanted(name, deliverThroughFaults))];
  expect(accepted[0]).toBe(expected[0]);
  expect(accepted).not.toEqual(expected);
});
