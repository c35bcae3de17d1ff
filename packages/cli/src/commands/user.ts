import type { User } from "@holdfast/proto/master/v1/master";
import { formatBytes, HoldfastError } from "@holdfast/base";
import { parseBytes, parseWords } from "../arguments.ts";
import type { Command, CommandContext } from "../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../exit-code.ts";
import { formatTable, formatTime } from "../output.ts";
import { openSession, type Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { limitsOf } from "./usage.ts";

export const userLs: Command = {
  usage: "user ls",
  summary: "all accounts: role, used space, last sign-in",
  async run(words, { output }) {
    parseWords(words, {}, { min: 0, max: 0, usage: userLs.usage });
    const session = await openSession();
    const { users, activities } = await withRetries(() => session.admin.listUsers({}));
    const accounts = users.map((user, position) => {
      const activity = activities[position];
      return {
        userId: user.userId,
        email: user.email,
        name: user.name,
        isAdmin: user.isAdmin,
        isDisabled: user.isDisabled,
        isInvited: user.isInvited,
        createdAt: isoTime(user.createdAtMs),
        lastSignInAt: isoTime(activity?.lastSignInAtMs),
        sessionCount: activity?.sessionCount ?? 0,
        usedBytes: activity?.usedBytes ?? 0n,
        quotaBytes: user.quotaBytes,
        ...limitsOf(activity?.limits),
      };
    });
    output.document(accounts);
    const rows = users.map((user, position) => {
      const { lastSignInAtMs = 0n, usedBytes = 0n, limits } = activities[position] ?? {};
      const seen = lastSignInAtMs === 0n ? "-" : formatTime(Number(lastSignInAtMs));
      const counts =
        limits === undefined
          ? ["?", "?"]
          : [`${limits.entryCount}/${limits.entriesMax}`, `${limits.uploadCount}/${limits.uploadsMax}`];
      return [
        user.email,
        user.name,
        standingOf(user),
        formatBytes(Number(usedBytes)),
        quotaText(user),
        ...counts,
        seen,
      ];
    });
    output.line(formatTable(["E-MAIL", "NAME", "ROLE", "USED", "OF", "ENTRIES", "UPLOADS", "LAST SIGN-IN"], rows));
  },
};

function isoTime(ms: bigint | undefined): string | undefined {
  return ms === undefined || ms === 0n ? undefined : new Date(Number(ms)).toISOString();
}

function standingOf({ isAdmin, isDisabled, isInvited }: User): string {
  const role = isAdmin ? "administrator" : "";
  const state = isDisabled ? "disabled" : isInvited ? "invited" : "";
  return [role, state].filter((word) => word !== "").join(", ");
}

function quotaText({ quotaBytes }: User): string {
  return quotaBytes === 0n ? "-" : formatBytes(Number(quotaBytes));
}

export const userInvite: Command = {
  usage: "user invite EMAIL [--name NAME] [--admin] [--quota 50GB]",
  summary: "make an account and a link with which its owner chooses the password",
  async run(words, { output }) {
    const rules = { name: { type: "string" }, quota: { type: "string" }, admin: { type: "boolean" } } as const;
    const parsed = parseWords(words, rules, { min: 1, max: 1, usage: userInvite.usage });
    const [email = ""] = parsed.positionals;
    const quotaBytes = BigInt(quotaOf(parsed.text("quota")) ?? 0);
    const session = await openSession();
    const { userId, link, expiresAtMs, isSent } = await session.admin.inviteUser({
      email,
      name: parsed.text("name") ?? "",
      isAdmin: parsed.flag("admin"),
      quotaBytes,
      pageUrl: session.profile.server,
    });
    output.document({ email, userId, link, expiresAt: isoTime(expiresAtMs), isSent });
    const next = isSent ? "An e-mail with this link is on its way" : "Send them this link";
    output.line(`${email} is invited. ${next}; it works once, until ${formatTime(Number(expiresAtMs))}:\n${link}`);
  },
};

export const userSet: Command = {
  usage:
    "user set EMAIL [--name NAME] [--quota 50GB|none] [--max-entries N|default] [--max-uploads N|default] [--admin|--no-admin]",
  summary: "change an account; another role signs it out",
  async run(words, context) {
    const rules = {
      name: { type: "string" },
      quota: { type: "string" },
      admin: { type: "boolean" },
      "no-admin": { type: "boolean" },
      "max-entries": { type: "string" },
      "max-uploads": { type: "string" },
    } as const;
    const parsed = parseWords(words, rules, { min: 1, max: 1, usage: userSet.usage });
    const [name, quotaBytes] = [parsed.text("name"), quotaOf(parsed.text("quota"))];
    const [entriesMax, uploadsMax] = [limitOf(parsed.text("max-entries")), limitOf(parsed.text("max-uploads"))];
    const isAdmin = parsed.flag("admin");
    const hasRole = isAdmin || parsed.flag("no-admin");
    if (isAdmin && parsed.flag("no-admin")) throw new UsageError(`usage: holdfast ${userSet.usage}`);
    if ([name, quotaBytes, entriesMax, uploadsMax].every((value) => value === undefined) && !hasRole)
      throw new UsageError(`There is nothing to change.\nusage: holdfast ${userSet.usage}`);
    const change = {
      ...(name === undefined ? {} : { name }),
      ...(quotaBytes === undefined ? {} : { quotaBytes: BigInt(quotaBytes) }),
      ...(hasRole ? { isAdmin } : {}),
      entriesMax,
      uploadsMax,
    };
    await withUser(parsed.positionals[0], context, "was changed", (session, { userId }) =>
      session.admin.changeUser({ userId, ...change }),
    );
  },
};

/** 0 = the default. */
function limitOf(text: string | undefined): bigint | undefined {
  if (text === undefined) return undefined;
  if (text === "default") return 0n;
  if (/^[1-9][0-9]{0,11}$/.test(text)) return BigInt(text);
  throw new UsageError(`A limit is a whole number from 1, or "default", not "${text}".`);
}

export const userCodes: Command = {
  usage: "user codes EMAIL [--channels email,sms|none] [--phone N] [--lost-app]",
  summary: "how somebody gets codes for signing in; --lost-app forgets the authenticator app",
  async run(words, context) {
    const rules = {
      channels: { type: "string" },
      phone: { type: "string" },
      "lost-app": { type: "boolean" },
    } as const;
    const parsed = parseWords(words, rules, { min: 1, max: 1, usage: userCodes.usage });
    const [channels, phone, isAuthenticatorRemoved] = [
      parsed.text("channels"),
      parsed.text("phone"),
      parsed.flag("lost-app"),
    ];
    if (channels === undefined && phone === undefined && !isAuthenticatorRemoved)
      throw new UsageError(`There is nothing to change.\nusage: holdfast ${userCodes.usage}`);
    await withUser(parsed.positionals[0], context, "was changed", (session, user) =>
      session.admin.setCodeWays({
        userId: user.userId,
        phone: phone ?? user.phone,
        channels: channels === undefined ? user.channels : channelsOf(channels),
        isAuthenticatorRemoved,
      }),
    );
  },
};

function channelsOf(text: string): string[] {
  if (text === "none") return [];
  return text.split(",").map((channel) => channel.trim());
}

export const userDisable: Command = {
  usage: "user disable EMAIL",
  summary: "keep somebody out, and sign them out; their files stay",
  async run(words, context) {
    const { positionals } = parseWords(words, {}, { min: 1, max: 1, usage: userDisable.usage });
    await withUser(positionals[0], context, "can't sign in any more", (session, { userId }) =>
      session.admin.changeUser({ userId, isDisabled: true }),
    );
  },
};

export const userEnable: Command = {
  usage: "user enable EMAIL",
  summary: "let a disabled account in again",
  async run(words, context) {
    const { positionals } = parseWords(words, {}, { min: 1, max: 1, usage: userEnable.usage });
    await withUser(positionals[0], context, "can sign in again", (session, { userId }) =>
      session.admin.changeUser({ userId, isDisabled: false }),
    );
  },
};

export const userRemove: Command = {
  usage: "user remove EMAIL [--files-to EMAIL] [--yes]",
  summary: "end an account permanently; somebody else gets its files as a folder",
  async run(words, { output, terminal }) {
    const rules = { "files-to": { type: "string" }, yes: { type: "boolean", short: "y" } } as const;
    const parsed = parseWords(words, rules, { min: 1, max: 1, usage: userRemove.usage });
    const session = await openSession();
    const { email, userId } = await findUser(session, parsed.positionals[0]);
    const newOwnerEmail = parsed.text("files-to");
    const newOwner = newOwnerEmail === undefined ? undefined : await findUser(session, newOwnerEmail);
    if (terminal.isInteractive && !parsed.flag("yes")) {
      const answer = await terminal.ask(`Really remove ${email}? This can't be undone. [y/N] `);
      if (!/^y(es)?$/i.test(answer.trim())) throw new ExitSignal(exitCodes.other, "Nothing was changed.");
    }
    const { folderName } = await session.admin.removeUser({ userId, heirId: newOwner?.userId ?? 0n });
    output.document({
      email,
      userId,
      filesTo: newOwner?.email,
      folder: newOwner === undefined ? undefined : `/${folderName}`,
    });
    output.line(
      `${email} was removed.${newOwner === undefined ? "" : ` ${newOwner.email} has the files in /${folderName}.`}`,
    );
  },
};

export const userEndSessions: Command = {
  usage: "user end-sessions EMAIL",
  summary: "sign somebody out everywhere",
  async run(words, context) {
    const { positionals } = parseWords(words, {}, { min: 1, max: 1, usage: userEndSessions.usage });
    await withUser(positionals[0], context, "was signed out everywhere", (session, { userId }) =>
      session.admin.endUserSessions({ userId }),
    );
  },
};

export const userPasswordLink: Command = {
  usage: "user password-link EMAIL",
  summary: "a link with which somebody who forgot their password chooses a new one",
  async run(words, { output }) {
    const { positionals } = parseWords(words, {}, { min: 1, max: 1, usage: userPasswordLink.usage });
    const session = await openSession();
    const { userId, email } = await findUser(session, positionals[0]);
    const { link, expiresAtMs } = await session.admin.createPasswordLink({ userId, pageUrl: session.profile.server });
    output.document({ email, link, expiresAt: isoTime(expiresAtMs) });
    output.line(`This link works once, until ${formatTime(Number(expiresAtMs))}. Give it to ${email} only:\n${link}`);
  },
};

async function withUser(
  email: string | undefined,
  { output }: CommandContext,
  done: string,
  work: (session: Session, user: User) => Promise<unknown>,
): Promise<void> {
  const session = await openSession();
  const user = await findUser(session, email);
  await work(session, user);
  output.document({ email: user.email, userId: user.userId });
  output.line(`${user.email} ${done}.`);
}

async function findUser(session: Session, email = ""): Promise<User> {
  const { users } = await withRetries(() => session.admin.listUsers({}));
  const wanted = email.trim().toLowerCase();
  const found = users.find((user) => user.email === wanted);
  if (found === undefined) throw new HoldfastError("notFound", `There is no account ${wanted}. Nothing was changed.`);
  return found;
}

function quotaOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  return text === "none" ? 0 : parseBytes(text);
}
