import { create } from "@bufbuild/protobuf";
import { LinkSchema, LinkState } from "@holdfast/proto/model/v1/link";
import { expect, it } from "vitest";
import { settingsLabel, stateLabel } from "./link-words.ts";

it("a link that ends with a day names that day", () => {
  const expiresAtMs = BigInt(new Date(2099, 0, 18).getTime());
  expect(settingsLabel(create(LinkSchema, { expiresAtMs }))).toBe("view, ends 2099-01-17 23:59");
});

it("only a link with an end is told to end earlier", () => {
  const labels = [0n, 1n].map((expiresAtMs) =>
    stateLabel(create(LinkSchema, { state: LinkState.NEEDS_EXPIRY, expiresAtMs })),
  );
  expect(labels).toEqual(["needs an end date", "needs an earlier end"]);
});
