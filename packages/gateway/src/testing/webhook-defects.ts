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
        file: "packages/domain/src/s3/webhooks/enqueue.ts",
        find: "creationBy(tables, event, context)",
        replace: `event.kind === "jobReleased"
          ? changeQueue(tables, 1, { sequence: queueOf(tables, 1).endSequence })
          : creationBy(tables, event, context)`,
      },
    ],
  },
];
