/** The information that the provider supplies about a person who has signed in. */
export interface ProviderIdentity {
  readonly issuer: string;
  /** The person's permanent id at this provider. */
  readonly subject: string;
  /** Empty if the provider does not send it. */
  readonly email: string;
  readonly isEmailVerified: boolean;
  readonly name: string;
  /** The group names, without leading slashes. Undefined if the claim is missing, which does not mean "no groups". */
  readonly groups: readonly string[] | undefined;
  /** The id of the session at the provider, or empty if the provider does not send it. */
  readonly providerSession: string;
}

/** Reads a person's claims. Providers send groups as one string or as a list, some with a leading slash. */
export function identityOf(
  claims: Readonly<Record<string, unknown>>,
  { issuer, groupsClaim }: { readonly issuer: string; readonly groupsClaim: string },
): ProviderIdentity {
  const claim = groupsClaim === "" ? undefined : claims[groupsClaim];
  const groups: readonly unknown[] | undefined =
    typeof claim === "string" || Array.isArray(claim) ? [claim].flat() : undefined;
  return {
    issuer,
    subject: textOf(claims["sub"]),
    email: textOf(claims["email"]).trim().toLowerCase(),
    isEmailVerified: claims["email_verified"] === true || claims["email_verified"] === "true",
    name: textOf(claims["name"]) || textOf(claims["preferred_username"]),
    groups: groups?.filter((group) => typeof group === "string").map((group) => group.replace(/^\//, "")),
    providerSession: textOf(claims["sid"]),
  };
}

function textOf(claim: unknown): string {
  return typeof claim === "string" ? claim : "";
}
