/** Activity and notifications name who did something by an actor id, which is a user id or one of two special values. */
import { profileOf } from "../../kernel/groups.ts";
import type { TableReader } from "../../store/tables.ts";

/** Stands for all visitors of links. */
export const visitorActorId = 0;
/** Stands for what the cluster does automatically. No account reaches this id. */
export const clusterActorId = 2 ** 52;

/** The user id in the actor of a batch, such as 7 in "user:7". Undefined if the actor is not an account. */
export function userIdOf(actor: string): number | undefined {
  return Number(/^user:(\d{1,15})$/.exec(actor)?.[1]) || undefined;
}

/** An actor as the subject of a sentence. Visitors can give any name, so theirs is marked as a visitor's. */
export function subjectOf(
  tables: TableReader,
  { actorId, sender }: { readonly actorId: number; readonly sender: string },
  readerId: number,
): string {
  if (actorId === readerId) return "You";
  if (actorId === clusterActorId) return "Holdfast";
  if (actorId === visitorActorId) return sender === "" ? "Somebody" : `${sender} (visitor)`;
  const profile = profileOf(tables, actorId);
  return profile === undefined ? "A removed account" : profile.name || profile.email;
}
