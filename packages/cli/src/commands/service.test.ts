import { expect, it } from "vitest";
import { recordedContext } from "../testing/recorded-context.ts";
import { serviceInstall, unitOf } from "./service.ts";

it("passes flags on as they were typed, whatever systemd would expand", () => {
  const unit = unitOf({
    user: "holdfast",
    directory: "/srv/app",
    searchPath: "/usr/bin",
    flags: ["--data", "my disk", "--sms-body", '{"to":"%2B$to"}'],
  });
  expect(unit).toContain(String.raw`start --data "my disk" --sms-body "{\"to\":\"%%2B$$to\"}"`);
});

it("refuses --rolled-back, which would sign everyone out at every boot", async () => {
  const installing = serviceInstall.run(["--print", "--", "--rolled-back"], recordedContext());
  await expect(installing).rejects.toThrow("--rolled-back must be used only once");
});
