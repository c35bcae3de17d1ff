import { header } from "../http/exchange.ts";
import { namesOf, sentPathOf } from "../webdav/addresses.ts";
import type { DavRequest } from "../webdav/dialect.ts";
import { DavError } from "../webdav/errors.ts";
import { requireOwnId } from "./user-id.ts";

/**
 * Checks that the `Destination` header points into `KIND/USER/restore`, where USER is the caller. Errors: 400, denied.
 */
export function requireRestoreDestination({ exchange, caller }: DavRequest, kind: "trashbin" | "versions"): void {
  const sentPath = sentPathOf(exchange, header(exchange.request, "destination") ?? "");
  // Some apps do not encode the name at the end, so only the start of the path is parsed.
  const [, user] = new RegExp(`^/remote\\.php/+dav/+${kind}/+([^/]+)/+restore(?:/|$)`).exec(sentPath ?? "") ?? [];
  if (user === undefined) throw new DavError(400, `The destination must be ${kind}/USER/restore. Nothing was changed.`);
  requireOwnId(namesOf(user).join("/"), caller);
}
