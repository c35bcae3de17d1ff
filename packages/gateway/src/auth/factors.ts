import type { ContactChannel } from "@holdfast/base";
import type { User } from "@holdfast/proto/master/v1/users";

/** A second factor, with which a user proves their identity after entering the password. */
export interface Factor {
  /** For "email" and "sms", Holdfast sends a code. Otherwise, the user has an authenticator app or a recovery code. */
  readonly kind: ContactChannel | "authenticator" | "recovery";
  /** The address or number that receives the code. It is empty if the factor sends nothing. */
  readonly to: string;
  /** The value of `to`, masked so that only its owner recognises it. */
  readonly sentTo: string;
}

type Account = Pick<User, "email" | "phone" | "hasAuthenticator"> & { readonly channels: readonly string[] };

/**
 * Returns the second factors of an account, with the preferred one first. The list is empty if two-factor
 * authentication is off.
 */
export function factorsOf(account: Account): readonly Factor[] {
  const sent = sentFactorsOf(account);
  if (!account.hasAuthenticator) return sent;
  return [{ kind: "authenticator", to: "", sentTo: "" }, ...sent, { kind: "recovery", to: "", sentTo: "" }];
}

function sentFactorsOf({ email, phone, channels }: Account): readonly Factor[] {
  const byEmail: Factor = { kind: "email", to: email, sentTo: shortenedEmail(email) };
  const bySms: Factor = { kind: "sms", to: phone, sentTo: shortenedPhone(phone) };
  const factors = [byEmail, bySms].filter(({ kind, to }) => channels.includes(kind) && to !== "");
  // If an account is set to use SMS but has no phone number, it falls back to e-mail, so that the password alone is
  // never enough.
  return factors.length === 0 && channels.length > 0 ? [byEmail] : factors;
}

/** Masks an e-mail address. For example, `maria@example.org` becomes `m•••@example.org`. */
function shortenedEmail(email: string): string {
  const at = email.lastIndexOf("@");
  return `${Array.from(email)[0] ?? ""}•••${email.slice(at)}`;
}

/** Masks a phone number. For example, `+4915112345678` becomes `+49•••78`. */
function shortenedPhone(phone: string): string {
  return `${phone.slice(0, 3)}•••${phone.slice(-2)}`;
}
