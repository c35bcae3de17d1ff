/**
 * Activity and notifications identify who did something by an actor id, which is a user id or one of three special
 * values.
 */
import { encodePhrase, englishOf, phrase, type Phrase } from "@holdfast/base";
import type { ActivityLine } from "@holdfast/proto/master/v1/activity";
import { profileOf, shownName } from "../../kernel/profiles.ts";
import type { TableReader } from "../../store/tables.ts";

/** The actor id of all link visitors. */
export const visitorActorId = 0;
/** The actor id of the cluster's automatic work. User ids never get this high. */
export const clusterActorId = 2 ** 52;
/** The actor id of all lifecycle rules. */
export const lifecycleActorId = clusterActorId + 1;

/** The fields of an activity line or a notification that hold its sentence. */
type SentenceFields = Pick<ActivityLine, "who" | "text" | "whoPhraseJson" | "textPhraseJson">;

interface Actor {
  readonly actorId: number;
  /** The name that a link's visitor entered, the name of the key or person that set a rule, or an empty string. */
  readonly sender: string;
}

/**
 * Returns a sentence both in English and in a translatable form. The English sentence calls the reader "you". The
 * translatable form uses the reader's name instead, because "you" would need different verb forms and cases in other
 * languages.
 */
export function sentenceFields(
  tables: TableReader,
  actor: Actor,
  {
    readerId,
    english,
    translatable = english,
  }: { readonly readerId: number; readonly english: Phrase; readonly translatable?: Phrase },
): SentenceFields {
  const subject = subjectOf(tables, actor);
  return {
    who: actor.actorId === readerId ? "You" : englishOf(subject),
    text: englishOf(english),
    whoPhraseJson: encodePhrase(subject),
    textPhraseJson: encodePhrase(translatable),
  };
}

/** Returns an actor's name. A visitor can enter any name, so "(visitor)" is appended to prevent impersonation. */
function subjectOf(tables: TableReader, { actorId, sender }: Actor): Phrase {
  if (actorId === clusterActorId) return phrase("Holdfast");
  if (actorId === lifecycleActorId)
    return sender === "" ? phrase("A lifecycle rule") : phrase("A lifecycle rule set by {name}", { name: sender });
  if (actorId === visitorActorId)
    return sender === "" ? phrase("Somebody") : phrase("{name} (visitor)", { name: sender });
  const profile = profileOf(tables, actorId);
  return profile === undefined ? phrase("A deleted account") : shownName(profile);
}
