import { expect, test } from "vitest";
import { addressAttempts } from "./attempts.ts";

test.each([
  ["192.0.2.7", "192.0.2.7"],
  ["2001:db8:1:2:3:4:5:6", "2001:db8:1:2"],
  ["2001:db8:1:2::7", "2001:db8:1:2"],
  ["2001:db8::7", "2001:db8:0:0"],
  ["::1", "0:0:0:0"],
])("attempts from %s are counted for %s", (ip, value) => {
  expect(addressAttempts(ip)).toEqual([{ kind: "address", value }]);
});
