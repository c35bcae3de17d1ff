import { linkIdOfActor, userIdOfActor } from "@holdfast/base";

/** The person and the device that made a change. A rewind can undo the changes of one person or of one device. */
export interface Changer {
  /** The id of an account or of a public link. It is 0 for the cluster's own work. */
  readonly userId: number;
  /** The id of an app password, an S3 key or a rewind. It is 0 for a browser session. See `AccountPrincipal`. */
  readonly deviceId: number;
}

/** A changer as a batch records it. See `AccountPrincipal.actionId`. */
export interface BatchChanger extends Changer {
  readonly actionId?: number | undefined;
}

/** Device ids from this value upwards belong to rewinds. They are higher than the ids of all other writers. */
export const firstRewindDeviceId = 2 ** 51;

/** The name of the controller that applies lifecycle rules. Its deletions are attributed to a rule, not to a person. */
export const lifecycleControllerName = "lifecycle";

/** Returns whether a device id, or the `appPasswordId` of a version, belongs to a rewind. */
export function isRewindDevice(deviceId = 0): boolean {
  return deviceId >= firstRewindDeviceId;
}

/** Returns who caused the events of a batch. */
export function changerOf({
  changer,
  actor,
}: {
  readonly changer?: Changer | undefined;
  readonly actor: string;
}): Changer {
  if (changer !== undefined) return { userId: changer.userId, deviceId: changer.deviceId };
  return { userId: userIdOfActor(actor) ?? linkIdOfActor(actor) ?? 0, deviceId: 0 };
}
