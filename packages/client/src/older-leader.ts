/**
 * Sends commands to a leader that may still run version 0.2.0, as it does during a rolling upgrade. Such a leader calls a
 * newer command invalid, and ignores a newer field. Either way, the user must learn that the feature has to wait.
 */
import { create } from "@bufbuild/protobuf";
import { awaitsUpgradeMessage, HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Command } from "@holdfast/proto/master/v1/commands";
import { GetProviderAccountsRequestSchema } from "@holdfast/proto/master/v1/provider";
import type { QueryService } from "@holdfast/proto/master/v1/queries";
import type { ServiceClient } from "@holdfast/rpc";

/** Whether a command of version 0.2.0 would do something else without one of its newer fields. */
export function dependsOnNewerField(command: Command["command"]): boolean {
  if (command.case === "setShares" || command.case === "inviteGuests") return Boolean(command.value.message);
  if (command.case === "createLink" || command.case === "updateLink") return command.value.allowsUploads === true;
  if (command.case === "startSession" || command.case === "confirmSession")
    return command.value.approverSha256 !== undefined;
  const fleet = command.case === "fleet" ? command.value.command : undefined;
  return fleet?.case === "issueJoinToken" && fleet.value.readmitsNodeId !== 0;
}

/** Sends a query that only a leader answers, and that is new since 0.2.0. Throws `precondition` for that version. */
export async function requireNewerLeader(leader: ServiceClient<typeof QueryService>, signal: AbortSignal) {
  await leader.getProviderAccounts(create(GetProviderAccountsRequestSchema), { signal }).catch((cause: unknown) => {
    throw isHoldfastError(cause, "precondition") ? awaitsUpgrade(cause) : cause;
  });
}

/** Replaces the error with which a leader refuses a command that it does not know. It has no reason, only its text. */
export function explainUnknownCommand(cause: unknown): never {
  const isUnknown = isHoldfastError(cause, "invalidArgument") && cause.message.includes("no command that this master");
  throw isUnknown ? awaitsUpgrade(cause) : cause;
}

function awaitsUpgrade(cause: unknown): HoldfastError {
  return new HoldfastError("precondition", awaitsUpgradeMessage, { cause });
}
