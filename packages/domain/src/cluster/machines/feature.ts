import { audited } from "../../kernel/audit.ts";
import { aboutCluster, defineController, defineEvent, unannounced } from "../../kernel/feature.ts";
import { noteId } from "../../kernel/state.ts";
import { userName } from "../../kernel/users.ts";
import { revokeUnlockSecret } from "../encryption/state.ts";
import { decideRetireMachine } from "./decide-commands.ts";
import { backupKeyTable, findAnyMachine, listAllMachines, machinesTable } from "./state.ts";

/**
 * Machines and their roles. `decideReport` handles the machines' reports, and `decideFleet` handles administrators'
 * commands.
 */
export const machinesFeature = [
  defineEvent("machineChanged", {
    ...aboutCluster,
    audit: audited("machine.changed", {
      what: "roles",
      details: ["machineId", "name", "wantsMaster", "hasGateway", "isRemoved"],
    }),
    evolve: (tables, { kind: _kind, change: _change, ...row }, context) => {
      if (row.isRemoved) revokeUnlockSecret(tables, row.machineId, context);
      noteId(tables, "machine", row.machineId);
      for (const { id } of row.masters) noteId(tables, "master", id);
      const others = listAllMachines(tables).filter(({ machineId }) => machineId !== row.machineId);
      tables.set(machinesTable, [], { rows: [...others, row].sort((left, right) => left.machineId - right.machineId) });
    },
    describe: (event) => `Machine ${event.name} ${event.change}`,
    changes: () => [{ kind: "placement" }],
    timeline: ({ machineId }) => ({ kind: "change", machineId }),
  }),
  defineEvent("backupKeyChanged", {
    ...unannounced,
    audit: audited("setting.changed", { what: "backup_key" }),
    evolve: (tables, { recipient }) => tables.set(backupKeyTable, [], { recipient, holderId: 0 }),
    describe: () => "The backup key was changed",
    timeline: ({ recipient }) => ({ kind: "change", detail: `the new public key ends in ${recipient.slice(-8)}` }),
  }),
  defineEvent("backupKeyDownloaded", {
    ...unannounced,
    audit: audited("backup.accessed", { what: "backup_key" }),
    evolve: (tables, _event, { atMs }) => {
      const key = tables.get(backupKeyTable, []);
      if (key !== undefined) tables.set(backupKeyTable, [], { ...key, downloadedAtMs: atMs });
    },
    describe: ({ userId }, tables) => `The backup key was downloaded by ${userName(tables, userId)}`,
    timeline: () => ({ kind: "change" }),
  }),
  defineEvent("backupKeyMoved", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { machineId }) => {
      const key = tables.get(backupKeyTable, []);
      if (key !== undefined) tables.set(backupKeyTable, [], { ...key, holderId: machineId });
    },
    describe: ({ machineId }, tables) => {
      const holder = findAnyMachine(tables, machineId);
      return holder === undefined
        ? "The backup key was deleted from the cluster"
        : `The backup key is stored on ${holder.name} until you save it`;
    },
    timeline: ({ machineId }) => ({ kind: "change", machineId }),
  }),
  defineController("machine-removal", { interval: 1000, dueAtMs: "never", decide: decideRetireMachine }),
];
