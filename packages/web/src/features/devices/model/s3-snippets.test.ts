import { expect, test } from "vitest";
import { s3Snippets } from "./s3-snippets.ts";

const login = { accessKeyId: "id", secretAccessKey: "secret", s3Endpoint: "http://nas:9000" };

test.each(["aws", "restic"] as const)("after the lines for %s, the guide's commands don't go to Amazon", (program) => {
  expect(s3Snippets[program](login)).toContain("export AWS_ENDPOINT_URL=http://nas:9000");
});
