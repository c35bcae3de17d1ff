/**
 * During an upgrade, a master of version 0.1.0 can lead. It answers new commands with a message that users cannot act on,
 * and it silently ignores new fields. These functions give the same refusal as an upgraded leader instead (ADR 26).
 */
import { HoldfastError, isHoldfastError, upgradePendingMessage } from "@holdfast/base";
import type { Command } from "@holdfast/proto/master/v1/commands";
import { Role } from "@holdfast/proto/model/v1/model";

/** Version 0.1.0 marks this error in no other way than by its text. */
const unknownCommandMessage = "The request holds no command that this master knows. Nothing was changed.";

/** Returns the error for a feature that needs an upgraded cluster. */
export function upgradePending(): HoldfastError {
  return new HoldfastError("precondition", upgradePendingMessage, { reason: "Other" });
}

/** Throws the given error again, but replaces a 0.1.0 leader's refusal of an unknown command with `upgradePending`. */
export function explainUnknownCommand(thrown: unknown): never {
  const isUnknown = isHoldfastError(thrown, "invalidArgument") && thrown.message === unknownCommandMessage;
  throw isUnknown ? upgradePending() : thrown;
}

/** Whether version 0.1.0 knows a command, but would ignore or misreport a setting in it. */
export function hasNewerSetting(command: Command["command"]): boolean {
  switch (command.case) {
    case "createLink":
    case "updateLink":
      return command.value.allowsComments === true;
    case "changeTeamFolder":
      return command.value.editorsMayLink === true;
    case "createBucket":
      return command.value.settings !== undefined;
    case "setBucketSettings":
      return !command.value.replacesTags && !command.value.replacesCorsRules;
    case "setShares":
      return command.value.role === Role.COMMENTER;
    default:
      return false;
  }
}
