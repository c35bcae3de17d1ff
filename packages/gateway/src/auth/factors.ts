import type { ContactChannel } from "@holdfast/base";

/** How the owner of an account can prove who they are after the password. */
export interface Factor {
  /** A code that is sent, the code of an authenticator app, or a recovery code. */
  readonly kind: ContactChannel | "authenticator" | "recovery";
  /** Where to send it; empty if nothing is sent. */
  readonly to: string;
  /** The same, so shortened that only its owner recognises it. */
  readonly sentTo: string;
}

/** The factors of an account, the best first; none if its password is enough. */
export function factorsOf(account: {
  readonly email: string;
  readonly phone: string;
  readonly channels: readonly string[];
  readonly hasAuthenticator: boolean;
}): readonly Factor[] {
  const sent = sentFactorsOf(account);
  if (!account.hasAuthenticator) return sent;
  return [{ kind: "authenticator", to: "", sentTo: "" }, ...sent, { kind: "recovery", to: "", sentTo: "" }];
}

function sentFactorsOf({
  email,
  phone,
  channels,
}: Omit<Parameters<typeof factorsOf>[0], "hasAuthenticator">): readonly Factor[] {
  const byEmail: Factor = { kind: "email", to: email, sentTo: shortenedEmail(email) };
  const bySms: Factor = { kind: "sms", to: phone, sentTo: shortenedPhone(phone) };
  const factors = [
    ...(channels.includes("email") ? [byEmail] : []),
    ...(channels.includes("sms") && phone ? [bySms] : []),
  ];
  // An account that wants SMS and has no number is still not opened by its password alone.
  return factors.length === 0 && channels.length > 0 ? [byEmail] : factors;
}

/** `maria@example.org` -> `m•••@example.org`. */
function shortenedEmail(email: string): string {
  const at = email.lastIndexOf("@");
  return `${Array.from(email)[0] ?? ""}•••${email.slice(at)}`;
}

/** `+4915112345678` -> `+49•••78`. */
function shortenedPhone(phone: string): string {
  return `${phone.slice(0, 3)}•••${phone.slice(-2)}`;
}
