import type { CommandContext } from "../command.ts";
import { openSession } from "../session.ts";
import { askAbout, requireConsent, sendCommand, type AdminCommand } from "./carry-out.ts";
import { findNode } from "./find-node.ts";
import { predictionDocument } from "./prediction.ts";
import { readStatus } from "./status-view.ts";

/** A change to one node that needs confirmation. */
interface NodeChange {
  /** Describes the change to the named node. The result completes the question "Do you want to ...?". */
  readonly describe: (name: string) => string;
  readonly commandFor: (nodeId: number) => AdminCommand;
}

/** Shows the predicted effect, asks for confirmation and makes the change. Returns the node and the open session. */
export async function changeNode(
  given: { readonly node: string; readonly yes: boolean },
  { describe, commandFor }: NodeChange,
  context: CommandContext,
) {
  const session = await openSession();
  const status = await readStatus(session);
  const { name, nodeId } = findNode(status, given.node);
  const command = commandFor(nodeId);
  const consent = { question: askAbout(command), action: describe(name), isYes: given.yes };
  const prediction = await requireConsent(session, consent, { context, status });
  const { index, outcome } = await sendCommand(session, command, context);
  context.output.document({
    node: name,
    nodeId,
    order: command.case,
    index,
    drillId: command.case === "startDrill" ? outcome?.drillId : undefined,
    prediction: predictionDocument(prediction, status),
  });
  return { session, name, nodeId };
}
