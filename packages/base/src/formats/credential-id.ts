/** The ids that clients use to refer to suspended credentials. See `holdfast.master.v1.SuspendedCredential`. */
import { toHex } from "../bytes/bytes.ts";

/** A credential that can be confirmed. An app password or an S3 key is identified by a prefix of its hash. */
export type Confirmable =
  | { readonly kind: "appPassword"; readonly hashPrefixHex: string }
  | { readonly kind: "link"; readonly linkId: number }
  | { readonly kind: "share"; readonly entryId: number; readonly granteeId: number }
  | { readonly kind: "lifecycle"; readonly entryId: number }
  | { readonly kind: "account"; readonly userId: number };

const appPasswordIdBytes = 8;

/** Returns the id of an app password or an S3 key. */
export function appPasswordIdOf(tokenSha256: Uint8Array): string {
  return toHex(tokenSha256.subarray(0, appPasswordIdBytes));
}

/** Returns the id of a link, a share, a folder's lifecycle rules or an account, such as "share-12-3". */
export function formatCredentialId(
  kind: Exclude<Confirmable["kind"], "appPassword">,
  ...ids: readonly (number | bigint)[]
): string {
  return [kind, ...ids].join("-");
}

/** Parses a credential id. Any text that `formatCredentialId` cannot return is treated as the id of an app password. */
export function parseCredentialId(text: string): Confirmable {
  const [, kind, first, second] = /^(link|share|lifecycle|account)-(\d{1,15})(?:-(\d{1,15}))?$/.exec(text) ?? [];
  if (kind === "link") return { kind, linkId: Number(first) };
  if (kind === "share") return { kind, entryId: Number(first), granteeId: Number(second ?? 0) };
  if (kind === "lifecycle") return { kind, entryId: Number(first) };
  if (kind === "account") return { kind, userId: Number(first) };
  return { kind: "appPassword", hashPrefixHex: text };
}
