import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { ReactNode } from "react";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { Button } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { admin, type FleetCommand } from "../admin-client.ts";
import { closeAdminDialog, type MachineChange } from "../admin-store.ts";
import { Problem } from "./problem.tsx";

interface Question {
  readonly title: string;
  readonly text: string;
  readonly verb: string;
  readonly command: FleetCommand;
}

function questionsOf({ machineId, name, gatewayUrl }: Machine): Record<MachineChange, Question> {
  const keys = "Whoever controls it then controls the whole cluster.";
  const roles = (value: { master?: boolean; gateway?: boolean }): FleetCommand => ({
    case: "setRoles",
    value: { machineId, ...value },
  });
  return {
    addMaster: {
      title: `Make ${name} a master?`,
      text: `It fetches what the masters know while people go on working. ${keys}`,
      verb: "Make it a master",
      command: roles({ master: true }),
    },
    removeMaster: {
      title: `Take the master from ${name}?`,
      text: "The others take over while people go on working. With fewer than three masters, the cluster stops when the leading one fails.",
      verb: "Take it away",
      command: roles({ master: false }),
    },
    addGateway: {
      title: `Make ${name} a gateway?`,
      text: `It serves this page too. ${keys}`,
      verb: "Make it a gateway",
      command: roles({ gateway: true }),
    },
    removeGateway: {
      title: `Take the gateway from ${name}?`,
      text: `${gatewayUrl || "It"} stops answering. People who use it need the address of another gateway.`,
      verb: "Take it away",
      command: roles({ gateway: false }),
    },
    remove: {
      title: `Remove ${name} permanently?`,
      text: "Its copies stop counting at once, and are made again from the others where there is a node for them. If it holds the last copy of a file, this is refused; the command holdfast admin fsck lists such files.",
      verb: "Remove",
      command: { case: "removeMachine", value: { machineId, isForced: true } },
    },
  };
}

/** Asks before a machine gets or loses a role, or is removed. */
export function MachineDialog({
  machine,
  change,
}: {
  readonly machine: Machine;
  readonly change: MachineChange;
}): ReactNode {
  const { mutate, error, isPending } = useMutation({ mutationFn: () => carryOut() });
  const { title, text, verb, command } = questionsOf(machine)[change];
  const carryOut = async () => {
    await admin.changeFleet({ requestId: randomHex(), command: { command } });
    closeAdminDialog();
  };
  return (
    <Modal
      title={title}
      text={text}
      onClose={closeAdminDialog}
      footer={
        <>
          <Button onClick={closeAdminDialog}>Cancel</Button>
          <Button look={change === "remove" ? "danger" : "primary"} disabled={isPending} onClick={() => mutate()}>
            {verb}
          </Button>
        </>
      }
    >
      <Problem text={problemOf(error)} />
    </Modal>
  );
}
