import { expect, test } from "vitest";
import { isTimeZone, localTimeConverter } from "./local-time.ts";

test.each([
  ["", "2024-07-01T12:00", "2024-07-01T12:00"],
  ["Europe/Berlin", "2024-01-01T12:00", "2024-01-01T11:00"],
  ["Europe/Berlin", "2024-07-01T12:00", "2024-07-01T10:00"],
  ["Europe/Berlin", "2024-03-31T01:30", "2024-03-31T00:30"],
  ["America/St_Johns", "2024-01-01T12:00", "2024-01-01T15:30"],
])("in the zone '%s', %s is %s UTC", (zone, local, utc) => {
  expect(localTimeConverter(zone)(Date.parse(`${local}Z`))).toBe(Date.parse(`${utc}Z`));
});

test("an unknown zone is recognised", () => {
  expect(["Asia/Tokyo", "Atlantis"].map(isTimeZone)).toEqual([true, false]);
});
