import type { Machine } from "@holdfast/proto/machines/v1/machines";
import { useState, type ReactNode } from "react";
import type { MachineChange } from "../admin-store.ts";
import { rolesCommand } from "./commands.ts";
import { CommandForm } from "./command-form.tsx";

type RoleChange = Exclude<MachineChange, "remove">;

type FormWords = Record<"title" | "text" | "verb" | "done", string>;

function wordsOf({ name, gatewayUrl }: Machine): Record<RoleChange, FormWords> {
  const keys = "Whoever controls it then controls the whole cluster.";
  return {
    addMaster: {
      title: `Make ${name} a master?`,
      text: `It fetches what the masters know while people go on working. ${keys}`,
      verb: "Make it a master",
      done: `${name} becomes a master`,
    },
    removeMaster: {
      title: `Take the master from ${name}?`,
      text: "The others take over while people go on working. With fewer than three masters, the cluster stops when the leading one fails.",
      verb: "Take it away",
      done: `${name} gives up its master`,
    },
    addGateway: {
      title: `Make ${name} a gateway?`,
      text: `It serves this page too. ${keys}`,
      verb: "Make it a gateway",
      done: `${name} becomes a gateway`,
    },
    removeGateway: {
      title: `Take the gateway from ${name}?`,
      text: `${gatewayUrl || "It"} stops answering. People who use it need the address of another gateway.`,
      verb: "Take it away",
      done: `${name} gives up its gateway`,
    },
  };
}

/** Gives a machine a role, or takes one away. */
export function RoleForm({ machine, change }: { readonly machine: Machine; readonly change: RoleChange }): ReactNode {
  return <CommandForm {...wordsOf(machine)[change]} command={rolesCommand(machine, change)} leavesReplicas />;
}

export function RemoveMachineForm({ machine: { machineId, name } }: { readonly machine: Machine }): ReactNode {
  const [isForced, setForced] = useState(false);
  return (
    <CommandForm
      title={`Remove ${name}`}
      text="It leaves the cluster permanently, with its nodes, masters and gateway. Its data folder can never come back."
      verb="Remove permanently"
      isDangerous
      command={{ case: "removeMachine", value: { machineId, isForced } }}
      done={`${name} is no longer part of the cluster`}
      wordToType={name}
      force={{ label: "Do it without draining first", isOn: isForced, onChange: setForced }}
    />
  );
}
