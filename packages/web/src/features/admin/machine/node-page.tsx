import { useParams } from "@tanstack/react-router";
import { HardDrive, MapPin } from "lucide-react";
import type { ReactNode } from "react";
import { actionsOfNode } from "../actions/actions.ts";
import { usePrediction } from "../actions/use-prediction.ts";
import { RecentEvents } from "../events/event-list.tsx";
import type { ClusterNode } from "../model/cluster.ts";
import { lostFilesText, type Prediction } from "../model/prediction.ts";
import { modeNames } from "../model/state-words.ts";
import { Section } from "../parts/admin-sheet.tsx";
import { MachineLink } from "../parts/links.tsx";
import { notKnown, Properties } from "../parts/properties.tsx";
import { NodeState } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import { LateCharts, Layout, Missing } from "./layout.tsx";
import { propertiesOfNodes } from "./node-properties.ts";

/** `/admin/nodes/$name`: shows one node and its actions. */
export function NodePage(): ReactNode {
  const { name } = useParams({ from: "/inside/admin/nodes/$name" });
  const node = useAdmin().cluster.nodes.find((each) => each.name === name);
  return node === undefined ? <Missing kind="node" name={name} /> : <FoundNode node={node} />;
}

function FoundNode({ node }: { readonly node: ClusterNode }): ReactNode {
  const view = useAdmin();
  const { nodeId, name, intent } = node;
  const machine = view.overview.machines.find(({ nodeIds }) => nodeIds.includes(nodeId));
  const { prediction, isCurrent } = usePrediction({ case: "lostNodes", value: { nodeIds: [nodeId] } });
  const place = [node.zone && `zone ${node.zone}`, node.rack && `rack ${node.rack}`].filter(Boolean).join(", ");
  return (
    <Layout
      name={name}
      parent={machine && <MachineLink name={machine.name} />}
      state={<NodeState node={node} />}
      roles={[[HardDrive, `Node, ${modeNames[intent]}`], ...(place === "" ? [] : [[MapPin, place] as const])]}
      verdict={isCurrent && prediction !== undefined ? verdictOf(node, prediction) : undefined}
      nodes={[node]}
      actions={actionsOfNode(view, node)}
    >
      <LateCharts node={name} />
      <Section title="Details">
        <Properties
          lines={[
            ["Address", node.address],
            ...propertiesOfNodes([node]),
            ["Version", machine?.condition?.version ?? notKnown],
          ]}
        />
      </Section>
      <RecentEvents node={name} />
    </Layout>
  );
}

function verdictOf({ name, liveness, intent }: ClusterNode, { filesLost, isWritable, isRepairable }: Prediction) {
  const isGone = liveness === "dead" || intent === "failed";
  const lostFiles = lostFilesText(filesLost);
  if (isGone && filesLost > 0) return { tone: "crit", text: `Without ${name}, ${lostFiles} can’t be read.` } as const;
  if (isGone)
    return { tone: "warn", text: `The replicas on ${name} are unavailable, but all files can be read.` } as const;
  const weakPoint = `${name} is a single point of failure. If it failed,`;
  if (filesLost > 0) return { tone: "crit", text: `${weakPoint} ${lostFiles} would be unreadable.` } as const;
  if (!isWritable) return { tone: "warn", text: `${weakPoint} uploads would stop.` } as const;
  const repair = isRepairable ? "" : " However, the remaining nodes could not restore full protection.";
  return {
    tone: "ok",
    text: `If ${name} failed, all files would stay readable and uploads would continue.${repair}`,
  } as const;
}
