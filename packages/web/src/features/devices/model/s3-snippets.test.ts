import { expect, test } from "vitest";
import { s3Snippets } from "./s3-snippets.ts";

const login = { accessKeyId: "id", secretAccessKey: "secret", s3Endpoint: "http://nas:9000" };

test.each(["aws", "restic"] as const)(
  "the %s snippet exports the endpoint, so that later commands don't contact AWS",
  (program) => {
    expect(s3Snippets[program](login)).toContain("export AWS_ENDPOINT_URL=http://nas:9000");
  },
);
