import { accountClient, type ClientId } from "@holdfast/base";
import type { Caller } from "./ports.ts";

/** Returns the client whose share of the gateway's resources a caller uses. */
export function clientOf({ userId, visitor }: Caller): ClientId {
  return visitor?.client ?? accountClient(userId);
}
