import type { Defect } from "../../../../tests/defects/src/patch.ts";

/** Mistakes that lose webhook events. `webhooks/at-least-once.defect.test.ts` must detect each of them. */
export const webhookDefects: readonly Defect[] = [
  {
    name: "webhookFailureCountsAsDelivery",
    patches: [
      {
        file: "packages/gateway/src/webhooks/sender.ts",
        find: "await sendMessage({ ...deps, signal }, endpoint, messageOf(event))",
        replace:
          "await sendMessage({ ...deps, signal }, endpoint, messageOf(event)).finally(() => (position = event.end))",
      },
    ],
  },
  {
    name: "webhookLostLeaseDropsEvents",
    patches: [
      {
        file: "packages/domain/src/s3/webhooks/feature.ts",
        find: '{ events: "all", before: queueRemovals, after: queueCreations }',
        replace: `{ events: "all", before: queueRemovals, after(tables, event, context) {
          queueCreations(tables, event, context);
          // The action 3 discards all waiting events.
          if (event.kind === "jobReleased") evolveQueueControlled(tables, { destinationId: 1, queueAction: 3 });
        } }`,
      },
    ],
  },
];
