import { dateOf, type Evolvers } from "../../kernel/evolve-context.ts";
import { orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import { newestFirstKey } from "../../store/time-key.ts";
import { appPasswordsSet, appPasswordTable } from "./state.ts";

/** Applies the events of app passwords to the tables. */
export const appPasswordEvolvers = {
  appPasswordCreated(tables, event, context) {
    const { kind: _kind, tokenSha256, mayDeletePermanently = false, ...facts } = event;
    const createdAtMs = dateOf(context);
    tables.set(appPasswordTable, [tokenSha256], {
      ...facts,
      mayDeletePermanently,
      createdAtMs,
      lastUsedAtMs: 0,
      lastAddress: "",
    });
    orderedInsert(tables, appPasswordsSet(event.userId), newestFirstKey(createdAtMs, tokenSha256));
  },

  appPasswordUsed(tables, { tokenSha256, address }, context) {
    const present = tables.get(appPasswordTable, [tokenSha256]);
    if (present === undefined) return;
    tables.set(appPasswordTable, [tokenSha256], { ...present, lastUsedAtMs: dateOf(context), lastAddress: address });
  },

  appPasswordEnded(tables, { tokenSha256 }) {
    const present = tables.get(appPasswordTable, [tokenSha256]);
    if (present === undefined) return;
    tables.delete(appPasswordTable, [tokenSha256]);
    orderedRemove(tables, appPasswordsSet(present.userId), newestFirstKey(present.createdAtMs, tokenSha256));
  },
} satisfies Partial<Evolvers>;
