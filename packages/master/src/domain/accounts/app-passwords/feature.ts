import { destination } from "../../files/entries/access.ts";
import { dateOf } from "../../kernel/evolve-context.ts";
import { accountEvent, defineCommand, defineEvent, defineQuery, unannounced } from "../../kernel/feature.ts";
import { permittedByGateway, wholeAccount } from "../../kernel/resources.ts";
import { userName } from "../../kernel/users.ts";
import { orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import { newestFirstKey } from "../../store/time-key.ts";
import { accountCommand } from "../users/declarations.ts";
import { getAppPassword, listAppPasswords } from "../users/queries.ts";
import { decideCreateAppPassword, decideEndAppPassword } from "./decide.ts";
import { appPasswordsSet, appPasswordTable } from "../../kernel/app-passwords.ts";

/** Passwords for programs. */
export const appPasswordsFeature = [
  defineCommand("createAppPassword", {
    ...accountCommand,
    since: "first",
    access: ({ folderId }) => ({ account: wholeAccount, folder: destination(folderId || { path: "/" }) }),
    decide: decideCreateAppPassword,
  }),
  defineCommand("endAppPassword", { ...accountCommand, since: "first", decide: decideEndAppPassword }),

  defineEvent("appPasswordCreated", {
    ...unannounced,
    since: "first",
    evolve: (tables, event, context) => {
      const { kind: _kind, tokenSha256, mayDeletePermanently = false, ...fields } = event;
      const createdAtMs = dateOf(context);
      tables.set(appPasswordTable, [tokenSha256], {
        ...fields,
        mayDeletePermanently,
        createdAtMs,
        lastUsedAtMs: 0,
        lastAddress: "",
      });
      orderedInsert(tables, appPasswordsSet(event.userId), newestFirstKey(createdAtMs, tokenSha256));
    },
    describe: (event, tables) => `App password "${event.name}" of ${userName(tables, event.userId)} made`,
    incident: ({ userId, name }) => ({ userId, subject: name }),
    timeline: accountEvent,
  }),
  defineEvent("appPasswordUsed", {
    ...unannounced,
    since: "first",
    evolve: (tables, { tokenSha256, address }, context) => {
      const present = tables.get(appPasswordTable, [tokenSha256]);
      if (present === undefined) return;
      tables.set(appPasswordTable, [tokenSha256], { ...present, lastUsedAtMs: dateOf(context), lastAddress: address });
    },
    describe: (event, tables) => `App password "${tables.get(appPasswordTable, [event.tokenSha256])?.name ?? ""}" used`,
    changes: ({ tokenSha256 }, tables) => {
      const userId = tables.get(appPasswordTable, [tokenSha256])?.userId;
      return userId === undefined ? [] : [{ kind: "personalList", userId, list: "appPasswords" }];
    },
    timeline: accountEvent,
  }),
  defineEvent("appPasswordEnded", {
    ...unannounced,
    since: "first",
    evolve: (tables, { tokenSha256 }) => {
      const present = tables.get(appPasswordTable, [tokenSha256]);
      if (present === undefined) return;
      tables.delete(appPasswordTable, [tokenSha256]);
      orderedRemove(tables, appPasswordsSet(present.userId), newestFirstKey(present.createdAtMs, tokenSha256));
    },
    describe: (event, tables) => `App password "${event.name}" of ${userName(tables, event.userId)} ended`,
    changes: ({ tokenSha256 }) => [{ kind: "sessionGone", tokenSha256 }],
    incident: ({ userId, name }) => ({ userId, subject: name }),
    timeline: accountEvent,
  }),

  defineQuery("getAppPassword", { access: permittedByGateway, answer: getAppPassword, files: "none" }),
  defineQuery("listAppPasswords", { access: permittedByGateway, answer: listAppPasswords, files: "none" }),
];
