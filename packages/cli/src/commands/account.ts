import { HoldfastError, ignoringKinds } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { loadProfile, removeProfile } from "../profile.ts";
import { openSession } from "../session.ts";
import type { Terminal } from "../terminal.ts";
import { UserStore } from "../user-store.ts";
import { anyText, commaList, localEntry } from "../values.ts";

const passwordInputLengthMax = 4_096;

/** Reads the password from the terminal without showing it, or from standard input if there is no terminal. */
export async function readPassword(terminal: Terminal): Promise<string> {
  if (terminal.isInteractive) return terminal.askSecret("Password: ");
  let text = "";
  process.stdin.setEncoding("utf8");
  for await (const part of process.stdin) {
    text += part as string;
    if (text.length > passwordInputLengthMax) throw new UsageError("The password on standard input is too long.");
  }
  const password = text.replace(/\r?\n$/, "");
  if (password === "") throw new UsageError("No password arrived on standard input.");
  return password;
}

export const logout = defineCommand({
  name: "logout",
  summary: "end the session and forget it",
  examples: ["holdfast logout"],
  async run(_given, { output }) {
    const session = await openSession();
    await session.account.signOut({});
    await removeProfile();
    output.document({ signedOut: true });
    output.line("Signed out.");
  },
});

export const whoami = defineCommand({
  name: "whoami",
  summary: "show who is signed in, and where",
  examples: ["holdfast whoami"],
  async run(_given, { output }) {
    const session = await openSession();
    const { account, version } = await session.account.whoAmI({});
    if (account === undefined) throw new HoldfastError("unauthenticated", "The session ended. Sign in again.");
    output.document({
      server: session.profile.server,
      email: account.email,
      userId: account.userId,
      isAdmin: account.isAdmin,
      version,
    });
    output.line(`${account.email}${account.isAdmin ? " (administrator)" : ""} at ${session.profile.server}`);
  },
});

export const userCreate = defineCommand({
  name: "user create",
  summary: "make an account with a password that you choose",
  details: 'With "holdfast user invite", people choose their own.',
  arguments: { email: { value: anyText(), help: "the address with which they sign in" } },
  options: {
    password: { value: anyText("PASSWORD"), help: "without it, the password is asked for or read from standard input" },
    phone: { value: anyText("NUMBER"), help: "for codes by SMS, with the country code" },
    channels: {
      value: { ...anyText("email,sms"), choices: ["email", "sms", "email,sms"] },
      help: "turn on two-factor authentication, with codes sent these ways",
    },
    admin: { help: "make them an administrator" },
    force: { help: "give an existing account the new password; accept a common one" },
    store: {
      value: localEntry,
      help: "write to this accounts file, which a cluster imports at its start; when signed out, DFS_USER_STORE names one too",
    },
  },
  examples: [
    "holdfast user create ada@example.org --admin",
    "holdfast user create bo@example.org --store users.json < password.txt",
  ],
  async run({ email, ...given }, { output, terminal }) {
    const password = given.password ?? (await readPassword(terminal));
    const channels = commaList(given.channels ?? "").filter((channel) => channel !== "");
    const account = {
      email,
      password,
      phone: given.phone ?? "",
      channels,
      isAdmin: given.admin,
      isForced: given.force,
    };
    const store = given.store ?? ((await isSignedOut()) ? process.env["DFS_USER_STORE"] : undefined);
    if (store !== undefined) {
      await new UserStore(store).add(account);
      output.document({ email, store });
      output.line(`${email} was written to ${store}.`);
      return;
    }
    const session = await openSession();
    const { userId } = await session.admin.createUser(account);
    output.document({ email, userId });
    output.line(`${email} was made.`);
  },
});

/**
 * Whether no profile is stored. An unreadable or invalid profile is an error, since the user probably meant a server.
 */
async function isSignedOut(): Promise<boolean> {
  return (await loadProfile().catch(ignoringKinds("unauthenticated"))) === undefined;
}
