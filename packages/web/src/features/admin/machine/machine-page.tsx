import { formatBytes } from "@holdfast/base";
import type { Machine, Problem } from "@holdfast/proto/machines/v1/machines";
import { Link, useParams } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { formatCount, formatDate } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { actionsOfMachine } from "../actions/actions.ts";
import { RecentEvents } from "../events/event-list.tsx";
import type { ClusterNode } from "../model/cluster.ts";
import { protectionOf } from "../model/encryption.ts";
import { heartbeatTimesOf, nodesOf, stateOf, type State } from "../model/snapshot.ts";
import { archiveText, backupText, modeNames, stateText } from "../model/state-words.ts";
import { Section } from "../parts/admin-sheet.tsx";
import { NodeLink } from "../parts/links.tsx";
import pages from "../parts/pages.module.css";
import { notKnown, Properties } from "../parts/properties.tsx";
import { rolesOf } from "../parts/roles.ts";
import { NodeState, StateMark } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import { LateCharts, Layout, Missing } from "./layout.tsx";
import { propertiesOfNodes } from "./node-properties.ts";

/** `/admin/machines/$name`: shows one machine with its nodes and actions. */
export function MachinePage(): ReactNode {
  const { name } = useParams({ from: "/inside/admin/machines/$name" });
  const view = useAdmin();
  const machine = view.overview.machines.find((each) => each.name === name);
  if (machine === undefined) return <Missing kind="machine" name={name} />;
  const nodes = nodesOf(view, machine);
  const state = stateOf(view, machine);
  const times = heartbeatTimesOf(machine, nodes);
  return (
    <Layout
      name={name}
      parent={machine.zone}
      state={<StateMark state={state}>{stateText(state, times, nowMs())}</StateMark>}
      roles={rolesOf(machine)}
      verdict={verdictOf(machine, state, view.overview.problems)}
      nodes={nodes}
      actions={actionsOfMachine(view, machine)}
    >
      {nodes.length > 1 && <Nodes nodes={nodes} />}
      {nodes.length > 0 && <LateCharts machine={name} />}
      <Details machine={machine} nodes={nodes} />
      <RecentEvents machine={name} />
    </Layout>
  );
}

function verdictOf({ name, mustStayReason }: Machine, state: State, problems: readonly Problem[]) {
  if (state === "unknown") return undefined;
  if (state === "dead") return { tone: "crit", text: `${name} is offline, so its replicas are unavailable.` } as const;
  if (mustStayReason !== "")
    return { tone: "warn", text: `${name} is a single point of failure. If it failed, ${mustStayReason}.` } as const;
  const outage = problems.find(({ kind }) => kind === "chunks_missing" || kind === "uploads_stopped");
  if (outage !== undefined)
    return { tone: "warn", text: `${outage.title}. If ${name} failed, no other files would be affected.` } as const;
  return { tone: "ok", text: `If ${name} failed, all files would stay readable and uploads would continue.` } as const;
}

function Nodes({ nodes }: { readonly nodes: readonly ClusterNode[] }): ReactNode {
  return (
    <Section title="Nodes" note="Open a node to drain it, start maintenance or test a failure.">
      <table className={pages.table}>
        <thead>
          <tr>
            <th scope="col">Name</th>
            <th scope="col">State</th>

            <th scope="col" className={pages.number}>
              Chunks
            </th>
            <th scope="col" className={pages.number}>
              Stored
            </th>
          </tr>
        </thead>
        <tbody>
          {nodes.map((node) => (
            <tr key={node.nodeId} data-node={node.name}>
              <th scope="row">
                <NodeLink name={node.name} />
              </th>
              <td>
                <NodeState node={node} />
              </td>

              <td className={pages.number} data-title="Chunks">
                {node.isSilent ? notKnown : formatCount(node.chunkCount)}
              </td>
              <td className={pages.number} data-title="Stored">
                {node.isSilent ? notKnown : formatBytes(node.usedBytes)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Section>
  );
}

function Details({ machine, nodes }: { readonly machine: Machine; readonly nodes: readonly ClusterNode[] }): ReactNode {
  const view = useAdmin();
  const { masters } = view.cluster;
  const isLive = stateOf(view, machine) === "live";
  const { host, hasGateway, gatewayUrl, masterIds, condition } = machine;
  const own = masters.filter(({ masterId }) => masterIds.includes(masterId));
  const [only] = nodes.length === 1 ? nodes : [];
  const certificateEndsAtMs = Number(condition?.certificateEndsAtMs ?? 0);
  return (
    <Section title="Details">
      <Properties
        lines={[
          ["Address", host],
          only !== undefined && [
            "Node",
            <>
              <NodeLink name={only.name} /> at {only.address}, {modeNames[only.intent]}
            </>,
          ],
          own.length > 0 && [
            own.length === 1 ? "Master" : "Masters",
            own.map(({ name, address, role }) => (
              <p key={name}>
                <Link to="/admin/machines" search={{ tab: "masters" }}>
                  {name}
                </Link>{" "}
                at {address}, {role === "unreachable" ? "offline" : role}
              </p>
            )),
          ],
          hasGateway && ["Gateway", gatewayUrl || notKnown],
          certificateEndsAtMs > 0 && ["Certificate", `valid until ${formatDate(certificateEndsAtMs)}`],
          ...(nodes.length === 0 ? [] : propertiesOfNodes(nodes)),
          [
            "Encryption",
            <Link key="encryption" to="/admin/machines" search={{ tab: "encryption" }}>
              {protectionOf(machine).text}
            </Link>,
          ],
          ["Version", condition?.version ?? notKnown],
          ["Metadata backups", isLive && condition !== undefined ? backupText(condition, nowMs()) : notKnown],
          ["Log archive", isLive && condition !== undefined ? archiveText(condition) : notKnown],
        ]}
      />
    </Section>
  );
}
