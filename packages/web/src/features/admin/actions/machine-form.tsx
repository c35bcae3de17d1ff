import type { Machine } from "@holdfast/proto/machines/v1/machines";
import { useState, type ReactNode } from "react";
import { CommandForm } from "./command-form.tsx";
import { removalStepsText, type RoleChange, rolesCommand } from "./commands.ts";

type FormWords = Record<"title" | "text" | "verb" | "done", string>;

function wordsOf({ name, gatewayUrl }: Machine): Record<RoleChange, FormWords> {
  const keys = "Anyone who controls this machine will be able to control the whole cluster.";
  return {
    addMaster: {
      title: `Add the master role to ${name}?`,
      text: `The machine copies the metadata from the other masters without interrupting users. ${keys}`,
      verb: "Add master role",
      done: `Adding the master role to ${name}`,
    },
    removeMaster: {
      title: `Remove the master role from ${name}?`,
      text: "The other masters take over without interrupting users. With fewer than three masters, the cluster stops if the leader fails.",
      verb: "Remove master role",
      done: `Removing the master role from ${name}`,
    },
    addGateway: {
      title: `Add the gateway role to ${name}?`,
      text: `The machine will also serve the web app. ${keys}`,
      verb: "Add gateway role",
      done: `Adding the gateway role to ${name}`,
    },
    removeGateway: {
      title: `Remove the gateway role from ${name}?`,
      text: `${gatewayUrl || "Its URL"} will stop working. Users will need the URL of another gateway.`,
      verb: "Remove gateway role",
      done: `Removing the gateway role from ${name}`,
    },
  };
}

/** Adds a role to a machine, or removes one. */
export function RoleForm({ machine, change }: { readonly machine: Machine; readonly change: RoleChange }): ReactNode {
  return <CommandForm {...wordsOf(machine)[change]} command={rolesCommand(machine, change)} leavesReplicas />;
}

/** Removes a machine from the cluster permanently, once the user has typed its name. */
export function RemoveMachineForm({ machine: { machineId, name } }: { readonly machine: Machine }): ReactNode {
  const [isForced, setForced] = useState(false);
  return (
    <CommandForm
      title={`Remove ${name}`}
      text={`${removalStepsText("machine", isForced)} Its master and gateway are removed too.`}
      verb="Remove permanently"
      isDangerous
      command={{ case: "removeMachine", value: { machineId, isForced, drainsFirst: true } }}
      done={`Removing ${name}`}
      wordToType={name}
      force={{ label: "Remove without draining first", isOn: isForced, onChange: setForced }}
    />
  );
}
