import { expect, it } from "vitest";
import { unitOf } from "./service.ts";

it("passes flags on as they were typed, whatever systemd would expand", () => {
  const unit = unitOf({
    user: "holdfast",
    directory: "/srv/app",
    searchPath: "/usr/bin",
    flags: ["--data", "my disk", "--sms-body", '{"to":"%2B$to"}'],
  });
  expect(unit).toContain(String.raw`start --data "my disk" --sms-body "{\"to\":\"%%2B$$to\"}"`);
});
