const suspendedKinds = ["appPassword", "s3Key", "link", "share", "otherShare", "account"] as const;

/**
 * The kinds of credential that a restore can suspend. Only administrators see `account` and `otherShare`, which is a
 * share of another user's item.
 */
export type SuspendedKind = (typeof suspendedKinds)[number];

/** Reads the kind of a `SuspendedCredential` message. Returns undefined for a kind that a newer server has added. */
export function suspendedKindOf(credential: { readonly kind: string }): SuspendedKind | undefined {
  return suspendedKinds.find((kind) => kind === credential.kind);
}
