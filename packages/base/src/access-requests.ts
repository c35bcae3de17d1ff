import { dayMs } from "./time/durations.ts";

/** The limits of access requests. */
export const accessRequestLimits = {
  lifetimeMs: 14 * dayMs,
  /** The number of requests that one account can have. A declined request counts until it expires. */
  perAccountMax: 25,
  messageLengthMax: 500,
} as const;

/** Returns the path of the web page that opens a file or folder, wherever it is stored. It has no leading slash. */
export function itemPath(entryId: number | bigint): string {
  return `open/${entryId}`;
}
