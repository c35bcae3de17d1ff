import { encodeJoinToken } from "@holdfast/base";
import { describe, expect, it } from "vitest";
import { recordedContext } from "../../testing/recorded-context.ts";
import { chunkserverCall, nodeStart, sentenceOf } from "./node.ts";

const token = encodeJoinToken({
  clusterId: "a".repeat(32),
  masterAddresses: ["10.0.0.1:4100"],
  secret: "b".repeat(64),
});

describe("node start", () => {
  it("passes everything but the token as flags", () => {
    const given = { join: token, data: ["/a", "/b,/c"], name: "n", zone: "z", rack: "r", capacityBytes: "5000" };
    const { parameters, settings } = chunkserverCall(given);
    expect(parameters).toEqual([
      ...["--data", "/a", "--exit-on-refusal", "--more-data", "/b,/c"],
      ...["--name=n", "--zone=z", "--rack=r", "--capacity-bytes=5000"],
    ]);
    expect(settings).toEqual({ HOLDFAST_JOIN: token });
  });

  it("needs no token if the data directory already belongs to a cluster", () => {
    expect(chunkserverCall({ data: ["/a"] })).toEqual({
      parameters: ["--data", "/a", "--exit-on-refusal"],
      settings: {},
    });
  });

  it.each([
    [["--join", token], "--data DIR"],
    [["--data", ""], "--data DIR"],
    [["--data", "/a", "--join", "hfj_nonsense"], "incomplete or contains a typo"],
    [["--data", "/a", "--join", "secret-of-something-else"], "begins with hfj_"],
    [["--data", "/a", "--colour", "red"], "--colour"],
    [["--data", "/a", "extra"], "extra"],
  ])("refuses %j with an explanation", async (words, reason) => {
    const run = nodeStart.run(words, recordedContext());
    await expect(run).rejects.toThrow(reason);
    await expect(run).rejects.not.toThrow("secret-of-something-else");
  });

  it("prints important log events as sentences and hides the others", () => {
    expect(sentenceOf({ event: "chunkserver.joined", clusterId: "c1", nodeId: 5, name: "n" })).toBe(
      "Joined cluster c1 as n (node 5).",
    );
    for (const event of ["chunkserver.version_mismatch", "trust.waiting_for_masters"])
      expect(sentenceOf({ event, reason: "Upgrade." })).toContain("Upgrade.");
    expect(sentenceOf({ event: "process.starting" })).toBeUndefined();
  });
});
