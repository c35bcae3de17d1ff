import { HoldfastError } from "@holdfast/base";
import { expect, test } from "vitest";
import type { Session } from "../session.ts";
import { nothingFoundNote } from "./search.ts";

test("a search without results succeeds although the request for similar names fails", async () => {
  const search = () => Promise.reject(new HoldfastError("internal", "The search failed."));
  const session = { drive: { search } } as unknown as Session;
  const question = { text: "ferry", isNamesOnly: false };
  expect(await nothingFoundNote(session, question, new AbortController().signal)).toBe("Nothing found.");
});
