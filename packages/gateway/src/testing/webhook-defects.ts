import type { Defect } from "../../../../tests/defects/src/patch.ts";

/** Mistakes that lose webhook events. `webhooks/at-least-once.defect.test.ts` must detect each of them. */
export const webhookDefects: readonly Defect[] = [
  {
    name: "webhookFailureCountsAsDelivery",
    patches: [
      {
        file: "packages/gateway/src/webhooks/sender.ts",
        find: '{ position, error: signal.aborted ? "" : error, isLast: true }',
        replace: "{ position: event.end, error, isLast: true }",
      },
    ],
  },
  {
    name: "webhookLostLeaseDropsEvents",
    patches: [
      {
        file: "packages/domain/src/s3/webhooks/feature.ts",
        find: "{ ...withoutLease, isDue: true }",
        replace: `{ ...withoutLease, isDue: true,
          ...(queueOf(tables, destinationId).leaseId && { sequence: queueOf(tables, destinationId).endSequence }) }`,
      },
    ],
  },
];
