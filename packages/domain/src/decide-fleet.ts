import { exhaustive } from "@holdfast/base";
import { decideRemoveMachine, decideSetRoles } from "./cluster/machines/decide-commands.ts";
import { decideStartDrill, decideStopDrill } from "./cluster/nodes/decide-drills.ts";
import {
  decideActivate,
  decideDrain,
  decideFail,
  decideMaintenance,
  decideRemoveOrSchedule,
} from "./cluster/nodes/decide-intents.ts";
import { decideIssueJoinToken, decideRevokeJoinToken } from "./cluster/nodes/decide-join-tokens.ts";
import { decideHousekeeping, decideLabel, decideReplication } from "./cluster/nodes/decide-settings.ts";
import { decideTuning } from "./cluster/nodes/tuning.ts";
import { decideRetentionLimit } from "./cluster/setup/retention-limit.ts";
import { decideTrashRetention } from "./cluster/setup/trash-retention.ts";
import { decidePauseConversion, decideStorageClass } from "./cluster/stripes/storage-class.ts";
import { decideFolderClass } from "./files/folder-classes/decide.ts";
import type { FleetCommand } from "./kernel/commands.ts";
import type { DecideContext, DecideResult } from "./kernel/decision.ts";
import { defineCommand } from "./kernel/feature.ts";
import { permittedByGateway } from "./kernel/resources.ts";
import type { TableReader } from "./store/tables.ts";

/**
 * Decides an administrator's command. Repeating a command changes nothing. The proto file documents each command's
 * errors.
 */
export function decideFleet(tables: TableReader, command: FleetCommand, context: DecideContext): DecideResult {
  const { request } = command;
  switch (request.case) {
    case "drainNode":
      return decideDrain(tables, request.value);
    case "activateNode":
      return decideActivate(tables, request.value);
    case "startMaintenance":
      return decideMaintenance(tables, request.value, context);
    case "failNode":
      return decideFail(tables, request.value);
    case "removeNode":
      return decideRemoveOrSchedule(tables, request.value);
    case "labelNode":
      return decideLabel(tables, request.value);
    case "setReplication":
      return decideReplication(tables, request.value);
    case "setStorageClass":
      return decideStorageClass(tables, request.value, context);
    case "setFolderClass":
      return decideFolderClass(tables, request.value, context);
    case "pauseConversion":
      return decidePauseConversion(tables, request.value);
    case "setHousekeeping":
      return decideHousekeeping(tables, request.value);
    case "setTuning":
      return decideTuning(tables, request.value);
    case "setTrashRetention":
      return decideTrashRetention(tables, request.value, context);
    case "setRetentionLimit":
      return decideRetentionLimit(tables, request.value);
    case "issueJoinToken":
      return decideIssueJoinToken(tables, request.value, context);
    case "revokeJoinToken":
      return decideRevokeJoinToken(tables, request.value);
    case "startDrill":
      return decideStartDrill(tables, { ...request.value, candidateChunkIds: command.candidateChunkIds }, context);
    case "stopDrill":
      return decideStopDrill(tables, request.value);
    case "setRoles":
      return decideSetRoles(tables, request.value);
    case "removeMachine":
      return decideRemoveMachine(tables, request.value);
    default:
      return exhaustive(request);
  }
}

/** The command that carries all requests of administrators. They concern both the cluster and folders. */
export const fleetFeature = [
  defineCommand("fleet", {
    onFullDisk: "allow",
    identify: ({ request }) => [request],
    access: permittedByGateway,
    decide: decideFleet,
  }),
];
