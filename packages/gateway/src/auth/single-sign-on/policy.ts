import type { User } from "@holdfast/proto/master/v1/users";
import type { ProviderIdentity } from "./provider-identity.ts";

/** Who may come in by the provider. */
export interface AdmissionRules {
  /** A first sign-in makes the account. */
  readonly makesAccounts: boolean;
  /** Members of this group are administrators, and nobody else of the provider's people; empty = roles are given here. */
  readonly adminGroup: string;
}

type Account = Pick<User, "userId" | "email" | "isAdmin" | "isDisabled">;

export interface Newcomer {
  readonly identity: ProviderIdentity;
  /** The account to which this identity was connected before. */
  readonly connected: Account | undefined;
  /** The account with the same e-mail address. */
  readonly sameEmail: Account | undefined;
}

export type Admission =
  | { readonly kind: "signIn"; readonly account: Account; readonly isConnected: boolean; readonly isAdmin: boolean }
  | { readonly kind: "create"; readonly isAdmin: boolean }
  | { readonly kind: "refuse"; readonly reason: RefusalReason };

/** The page has a sentence for each. */
export type RefusalReason = "disabled" | "last-administrator" | "no-email" | "no-account" | "unverified-email";

/**
 * The provider's groups that a person is to be in here. A pattern is a name in any case, or its beginning and "*".
 * Undefined: their groups stay as they are.
 */
export function chooseGroups(
  patterns: readonly string[],
  { groups }: Pick<ProviderIdentity, "groups">,
): readonly string[] | undefined {
  if (patterns.length === 0) return undefined;
  const matches = (name: string, pattern: string) =>
    pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
  return groups?.filter((name) => patterns.some((pattern) => matches(name.toLowerCase(), pattern.toLowerCase())));
}

/** Decides what follows when the provider has signed somebody in. */
export function admit(rules: AdmissionRules, { identity, connected, sameEmail }: Newcomer): Admission {
  const isInAdminGroup = identity.groups?.includes(rules.adminGroup) === true;
  const account = connected ?? sameEmail;
  if (account === undefined) {
    if (!rules.makesAccounts) return { kind: "refuse", reason: "no-account" };
    if (identity.email === "") return { kind: "refuse", reason: "no-email" };
    return { kind: "create", isAdmin: rules.adminGroup !== "" && isInAdminGroup };
  }
  if (account.isDisabled) return { kind: "refuse", reason: "disabled" };
  // Without the provider's word for it, anybody could take over an account by giving its e-mail address there.
  if (connected === undefined && !identity.isEmailVerified) return { kind: "refuse", reason: "unverified-email" };
  return {
    kind: "signIn",
    account,
    isConnected: connected !== undefined,
    isAdmin: rules.adminGroup === "" ? account.isAdmin : isInAdminGroup,
  };
}
