import { create } from "@bufbuild/protobuf";
import { dayMs } from "@holdfast/base";
import {
  KeptMessageSchema,
  ListKeptMessagesResponseSchema,
  type ListKeptMessagesResponse,
} from "@holdfast/proto/master/v1/users";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { defineCommand, defineEvent, defineQuery, unannounced, type QueryContext } from "../../kernel/feature.ts";
import { decided, invalid } from "../../kernel/refusals.ts";
import { permittedByGateway } from "../../kernel/resources.ts";
import { nextId, noteId, readCounter } from "../../kernel/state.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { blob, record, uint } from "../../store/value-codec.ts";
import { accountCommand } from "../users/declarations.ts";

/** An e-mail or SMS that could not be sent. */
export interface KeptMessage {
  /** The encrypted message; see `holdfast.events.v1.MessageKept`. */
  readonly encrypted: Uint8Array;
  readonly keptAtMs: number;
  readonly expiresAtMs: number;
}

/** The messages in the outbox, by message id. */
export const outboxTable = defineTable({
  name: "keptMessage",
  tag: 0x52,
  keyParts: [idPart],
  value: record<KeptMessage>({ encrypted: blob, keptAtMs: uint, expiresAtMs: uint }),
});

/** The capacity of the outbox. Saving another message deletes the oldest one. */
export const outboxMessagesMax = 100;
const encryptedBytesMax = 16_384;
const lifetimeMsMax = 30 * dayMs;

/**
 * Saves a message for administrators to read. It also deletes expired messages, and deletes the oldest message if the
 * outbox is full. Errors: `invalidArgument`.
 */
export function decideSaveMessage(
  tables: TableReader,
  { encrypted, lifetimeMs }: CommandOf<"keepMessage">,
  { atMs }: DecideContext,
): DecideResult {
  if (encrypted.length === 0 || encrypted.length > encryptedBytesMax)
    return invalid("The message is empty or too long");
  if (lifetimeMs < 1 || lifetimeMs > lifetimeMsMax)
    return invalid("The lifetime of a message must be between 1 ms and 30 days.");
  const messageId = nextId(tables, "message");
  const droppedIds = outboxMessageIds(tables).filter(
    (id) => id <= messageId - outboxMessagesMax || (tables.get(outboxTable, [id])?.expiresAtMs ?? 0) <= atMs,
  );
  const expiresAtMs = atMs + lifetimeMs;
  return decided({ kind: "messageKept", messageId, encrypted, expiresAtMs, droppedIds });
}

/** Stores the message, and deletes the messages that the event lists as dropped. */
export function evolveMessageSaved(tables: Tables, event: EventOf<"messageKept">, context: EvolveContext): void {
  const { messageId, encrypted, expiresAtMs, droppedIds } = event;
  noteId(tables, "message", messageId);
  for (const id of droppedIds) tables.delete(outboxTable, [id]);
  tables.set(outboxTable, [messageId], { encrypted, keptAtMs: dateOf(context), expiresAtMs });
}

/** Returns the ids of the messages in the outbox, oldest first. */
export function outboxMessageIds(tables: TableReader): readonly number[] {
  const last = readCounter(tables, "id:message");
  const first = Math.max(1, last - outboxMessagesMax + 1);
  return Array.from({ length: last - first + 1 }, (_, position) => first + position).filter(
    (id) => tables.get(outboxTable, [id]) !== undefined,
  );
}

/** Lists the messages that have not expired, newest first. */
function listKeptMessages(tables: TableReader, _request: unknown, read: QueryContext): ListKeptMessagesResponse {
  const messages = outboxMessageIds(tables).flatMap((id) => {
    const kept = tables.get(outboxTable, [id]);
    if (kept === undefined || kept.expiresAtMs <= read.nowMs) return [];
    const { encrypted, keptAtMs, expiresAtMs } = kept;
    return [create(KeptMessageSchema, { encrypted, keptAtMs: BigInt(keptAtMs), expiresAtMs: BigInt(expiresAtMs) })];
  });
  return create(ListKeptMessagesResponseSchema, { messages: messages.toReversed() });
}

/** The outbox keeps undeliverable messages, so that an administrator can pass them on to their recipients. */
export const outboxFeature = [
  defineCommand("keepMessage", { ...accountCommand, decide: decideSaveMessage }),

  defineEvent("messageKept", {
    ...unannounced,
    audit: "none",
    evolve: evolveMessageSaved,
    describe: () => "A message was stored in the outbox",
  }),

  defineQuery("listKeptMessages", { access: permittedByGateway, answer: listKeptMessages, files: "none" }),
];
