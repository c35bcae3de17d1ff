import { toHex } from "@holdfast/base";
import type { CommandFields } from "../fs/requester.ts";
import type { Call } from "./call.ts";

/** Repeats a command until its `purgedCount` is 0. Returns their sum, and the last outcome. */
export async function executeInBatches<K extends "removeGroup" | "removeUser" | "endAccountShares">(
  { gateway, requester }: Call,
  kind: K,
  fields: CommandFields<K>,
) {
  for (let purgedCount = 0; ;) {
    const { outcome } = await requester.with({ requestId: toHex(gateway.random.bytes(16)) }).execute(kind, fields);
    const count = outcome?.purgedCount ?? 0;
    if (count === 0) return { purgedCount, outcome };
    purgedCount += count;
  }
}
