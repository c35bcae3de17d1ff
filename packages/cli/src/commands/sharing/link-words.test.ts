import { create } from "@bufbuild/protobuf";
import { LinkSchema, LinkState } from "@holdfast/proto/model/v1/link";
import { expect, it } from "vitest";
import { settingsLabel, stateLabel } from "./link-words.ts";

it("shows the last day of a link that expires at midnight", () => {
  const expiresAtMs = BigInt(new Date(2099, 0, 18).getTime());
  expect(settingsLabel(create(LinkSchema, { expiresAtMs }))).toBe("view, expires 2099-01-17 23:59");
});

it("asks for an earlier expiry date only if the link has one", () => {
  const labels = [0n, 1n].map((expiresAtMs) =>
    stateLabel(create(LinkSchema, { state: LinkState.NEEDS_EXPIRY, expiresAtMs })),
  );
  expect(labels).toEqual(["expiry date required", "earlier expiry date required"]);
});
