import { expect, test } from "vitest";
import { describeRemoteAccess } from "./gateway-urls.ts";

const local = { host: "127.0.0.1", port: 8081, publicUrl: "" };

test("a link to localhost comes with two ways to open it from another computer", () => {
  const link = "http://127.0.0.1:8081/setup";
  expect(describeRemoteAccess(local, link, "/etc/a.conf")).toMatch(
    /ssh -L 8081:127\.0\.0\.1:8081 .* set host = 0\.0\.0\.0 in \/etc\/a\.conf/,
  );
  expect(describeRemoteAccess(local, link, undefined)).toContain("pass --host 0.0.0.0");
});

test("an address that Holdfast has chosen can be replaced, because it may be behind NAT", () => {
  const advice = describeRemoteAccess({ ...local, host: "0.0.0.0" }, "http://172.17.0.2:8081/setup", undefined);
  expect(advice).toContain("cannot reach 172.17.0.2, replace it");
});

test("an address that the administrator has chosen needs no advice", () => {
  expect(describeRemoteAccess({ ...local, host: "10.0.0.5" }, "http://10.0.0.5:8081/setup", undefined)).toBeUndefined();
  const publicUrl = "https://drive.example.org";
  expect(describeRemoteAccess({ ...local, publicUrl }, `${publicUrl}/setup`, undefined)).toBeUndefined();
});
