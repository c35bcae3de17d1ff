import { expect, test } from "vitest";
import { deviceKinds, isWaitingFor, obstaclesOf } from "./device-kinds.ts";

test.each([
  ["phone", "https://drive.example.org/files", []],
  ["phone", "http://127.0.0.1:8080", [/^A phone can’t reach 127.0.0.1,/]],
  ["finder", "http://localhost:8080", [/^Only apps on this computer/]],
  ["finder", "http://192.168.1.4:8080", [/does not use HTTPS/]],
  ["explorer", "https://drive.example.org", []],
  ["explorer", "http://example.org/drive", [/only over HTTPS/, /parent folders of \/drive\/dav\//]],
] as const)("%s at %s shows the warnings that apply", (kindId, drive, patterns) => {
  expect(obstaclesOf(kindId, drive)).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
});

test.each([
  ["sync", [], true],
  ["sync", ["Phone"], true],
  ["sync", ["Phone", "Sync app on Linux"], false],
  ["phone", ["Sync app on Linux"], true],
  ["phone", ["Phone"], false],
  ["finder", [], false],
] as const)(
  "after creating a phone's password, whether %s still waits once %j have connected: %s",
  (kindId, names, isWaiting) => {
    const arrived = names.map((name) => ({ name }));
    expect(isWaitingFor(kindId, { phone: { name: "Phone" } }, arrived)).toBe(isWaiting);
  },
);

test("Linux file managers get a dav:// or davs:// URL", () => {
  const addresses = ["https://example.org/drive", "http://nas:8080"].map(deviceKinds.linux.addressAt);
  expect(addresses).toEqual(["davs://example.org/drive/dav/", "dav://nas:8080/dav/"]);
});
