import { linkIdOfActor, userIdOfActor } from "@holdfast/base";
import { orderedFamily, type OrderedSet } from "../store/ordered-index.ts";

/** The person and the device that made a change. A rewind can undo the changes of one person or of one device. */
export interface Changer {
  /** The id of an account or of a public link. It is 0 for the cluster's own work. */
  readonly userId: number;
  /** The id of an app password, an S3 key or a rewind. It is 0 for a browser session. See `AccountPrincipal`. */
  readonly deviceId: number;
  /** Set if the change was part of an action with an id, such as one run of a command. See `actionTagOf`. */
  readonly actionTag?: number | undefined;
}

/** A changer as a batch records it. See `AccountPrincipal.actionId`. */
export interface BatchChanger extends Omit<Changer, "actionTag"> {
  readonly actionId?: number | undefined;
  /** Set by a controller whose changes count towards a warning about mass changes. */
  readonly isCounted?: boolean | undefined;
  /** See `AccountPrincipal.sessionId`. It is set only while the audit log is on. */
  readonly sessionId?: number | undefined;
}

/** The name of the controller that applies lifecycle rules. Its batches have the rules' folder as their action id. */
export const lifecycleControllerName = "lifecycle";

/** Every change stores its action's tag, so tags are limited to three bytes. */
const actionTagMax = 2 ** 21 - 2;

/**
 * Shortens an action id to the tag that its changes store. The tag only has to distinguish the actions that one person
 * runs at the same time. The result is undefined for changes without an action id.
 */
export function actionTagOf(actionId = 0): number | undefined {
  return actionId === 0 ? undefined : (actionId % actionTagMax) + 1;
}

/** Returns who caused the events of a batch. */
export function changerOf({
  changer,
  actor,
}: {
  readonly changer?: BatchChanger | undefined;
  readonly actor: string;
}): Changer {
  if (changer !== undefined)
    return { userId: changer.userId, deviceId: changer.deviceId, actionTag: actionTagOf(changer.actionId) };
  return { userId: userIdOfActor(actor) ?? linkIdOfActor(actor) ?? 0, deviceId: 0 };
}

/** The open warnings about mass changes of a person, a group or a team folder; keys by `idKey`. */
export function openWarningsSet(recipientId: number): OrderedSet {
  return { family: orderedFamily.warnings, group: recipientId };
}
