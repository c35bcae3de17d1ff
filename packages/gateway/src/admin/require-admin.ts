import { HoldfastError } from "@holdfast/base";
import type { Caller } from "../fs/caller.ts";

/** Throws denied unless the caller is an administrator. */
export function requireAdmin(caller: Caller): void {
  if (!caller.isAdmin) throw new HoldfastError("denied", "Only administrators may do this. Nothing was changed.");
}
