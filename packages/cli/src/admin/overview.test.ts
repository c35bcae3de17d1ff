import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { GetOverviewResponseSchema } from "@holdfast/proto/machines/v1/machines";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { describe, expect, test } from "vitest";
import type { Session } from "../session.ts";
import { filesSentence, readCompleteSnapshot } from "./overview.ts";

/** Creates a session whose leader returns these answers, one for each call. */
function answering(...answers: MessageInitShape<typeof GetOverviewResponseSchema>[]): Session {
  const overview: Session["overview"] = { getOverview: async () => create(GetOverviewResponseSchema, answers.shift()) };
  return { overview } as Session;
}

describe("health right after an election", () => {
  const pending = {
    status: {},
    problems: [{ kind: "reports_pending", title: "The new leader has no report of slip yet" }],
  };

  test("includes problems that a machine reports shortly afterwards", async () => {
    const session = answering(pending, { status: {}, problems: [{ kind: "disk_filling" }] });
    const { overview } = await readCompleteSnapshot(session, Infinity);
    expect(overview.problems).toMatchObject([{ kind: "disk_filling" }]);
  });

  test("reports an incomplete result after the timeout", async () => {
    expect(await readCompleteSnapshot(answering(pending), 0)).toMatchObject({ isComplete: false, overview: pending });
  });
});

test("files in the trash are counted separately", () => {
  const status = create(GetClusterStatusResponseSchema, { files: { total: 72n, bytes: 19_000_000n } });
  const overview = create(GetOverviewResponseSchema, { capacity: { trashedFileCount: 30n } });
  expect(filesSentence(status, overview)).toBe("42 files, and 30 files in the trash: 19 MB in total.");
});
