import { expect, it } from "vitest";
import { customService, packagedService, unitOf } from "../../service-unit.ts";
import { recordedContext } from "../../testing/recorded-context.ts";
import { serviceInstall } from "./service.ts";

it("passes flags on as they were typed, whatever systemd would expand", () => {
  const command = ["holdfast", "start", "--data", "my disk", "--sms-body", '{"to":"%2B$to"}'];
  const place = { user: "holdfast", directory: "/srv/app", searchPath: "/usr/bin", command };
  const unit = unitOf(customService(place, ["/srv/100% mine"]));
  expect(unit).toContain(String.raw`start --data "my disk" --sms-body "{\"to\":\"%%2B$$to\"}"`);
  expect(unit).toContain('ReadWritePaths="-/srv/100%% mine"');
});

it("refuses --rolled-back, which would sign everyone out at every boot", async () => {
  const installing = serviceInstall.run(["--print", "--", "--rolled-back"], recordedContext());
  await expect(installing).rejects.toThrow("--rolled-back must be used only once");
});

it("matches the unit of the Debian package (after a change, run this test with -u)", async () => {
  await expect(unitOf(packagedService)).toMatchFileSnapshot("../../../../../deploy/debian/holdfast.service");
});
