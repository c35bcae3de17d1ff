import { expect, test } from "vitest";
import { errorFromHttp } from "./http-error.ts";

test.each([
  [409, JSON.stringify({ kind: "nameTaken", message: "taken", requestId: "r1" }), "nameTaken", "taken"],
  [503, "<html>bad gateway</html>", "unavailable", "The server responded with status 503."],
  [0, "", "unavailable", "The connection was lost."],
  [418, "null", "invalidArgument", "The server responded with status 418."],
  [429, "", "tooBusy", "The server responded with status 429."],
  [400, JSON.stringify({ kind: "noSuchKind" }), "invalidArgument", "The server responded with status 400."],
])("HTTP %d %s is %s", (status, body, kind, message) => {
  expect(errorFromHttp(status, body)).toMatchObject({ kind, message });
});
