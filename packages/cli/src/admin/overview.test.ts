import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { GetOverviewResponseSchema } from "@holdfast/proto/machines/v1/machines";
import { describe, expect, test } from "vitest";
import type { Session } from "../session.ts";
import { readCompleteSnapshot } from "./overview.ts";

/** A session whose leader gives these answers, one for each call. */
function answering(...answers: MessageInitShape<typeof GetOverviewResponseSchema>[]): Session {
  const overview: Session["overview"] = { getOverview: async () => create(GetOverviewResponseSchema, answers.shift()) };
  return { overview } as Session;
}

describe("health right after an election", () => {
  const slip = { machineId: 3, name: "slip", liveness: "unknown" };

  test("has the problems that a machine reports a moment later", async () => {
    const session = answering(
      { status: {}, machines: [slip] },
      { status: {}, machines: [{ ...slip, liveness: "live" }], problems: [{ kind: "disk_filling" }] },
    );
    const { overview } = await readCompleteSnapshot(session, Infinity);
    expect(overview.problems).toMatchObject([{ kind: "disk_filling" }]);
  });

  test("names the machines whose supervisors have not reported when the time is up", async () => {
    const machines = [
      slip,
      { machineId: 2, name: "attic", liveness: "away" },
      { name: "10.0.0.7", liveness: "unknown" },
    ];
    await expect(readCompleteSnapshot(answering({ status: {}, machines }), 0)).rejects.toThrow(
      "The new leader has no report of slip yet.",
    );
  });
});
