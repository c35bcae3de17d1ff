import { expect, it } from "vitest";
import { fuzz } from "./fuzz.ts";

/** For more: `npm run raft:fuzz -- --messages N`. */
const messages = 30_000;

it(`${messages} malformed messages cause no exception and violate no invariant`, () => {
  const report = fuzz({ seed: 1, messages });
  // Enough of the messages must get past the decoder and reach members in every role.
  expect(report.decoded).toBeGreaterThan(messages / 25);
  expect(report.dropped).toBeGreaterThan(messages / 25);
  for (const role of ["leader", "follower", "candidate", "preCandidate"]) {
    expect(report.byRole[role], role).toBeGreaterThan(messages / 1000);
  }
});
