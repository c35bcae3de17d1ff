import { Link } from "@tanstack/react-router";
import { useMemo, useState, type ReactNode } from "react";
import { formatItems } from "../../../lib/format.ts";
import { Button } from "../../../ui/button.tsx";
import { openAdminDialog } from "../admin-store.ts";
import { StoppedLocalNodes } from "../local-nodes.tsx";
import { stateOf } from "../model/snapshot.ts";
import { isTooManyForCards, statesText, zonesWorstFirst } from "../model/zones.ts";
import { Actions, AdminSheet, Section } from "../parts/admin-sheet.tsx";
import parts from "../parts/parts.module.css";
import { useAdmin } from "../use-admin.ts";
import { MachineCards } from "./machine-cards.tsx";
import styles from "./machines.module.css";
import { ZoneTable } from "./zone-table.tsx";

const overviewRowsMax = 8;
const pageRowsAtOnce = 100;

/**
 * Shows the machines on the overview as cards. A large cluster gets a table of the nodes in the worst state instead.
 */
export function MachinesSection(): ReactNode {
  const view = useAdmin();
  const { cluster, overview, isStale } = view;
  const zones = useMemo(
    () => (isTooManyForCards(view) ? zonesWorstFirst(view, { rowsMax: overviewRowsMax }).zones : undefined),
    [overview],
  );
  const states = statesText(overview.machines.map((machine) => stateOf(view, machine)));
  return (
    <Section title="Machines" note={isStale ? "last known state" : states} end={<MachineActions />}>
      {zones === undefined ? (
        <MachineCards />
      ) : (
        <>
          <ZoneTable zones={zones} />
          <Link to="/admin/machines" className={parts.textButton}>
            All {formatItems(cluster.nodes.length, "node")} on {formatItems(overview.machines.length, "machine")}
          </Link>
        </>
      )}
      <Actions>
        <StoppedLocalNodes />
      </Actions>
    </Section>
  );
}

/** `/admin/machines`: lists every node with its machine, grouped by zone, with problems first. */
export function MachinesPage(): ReactNode {
  const view = useAdmin();
  const [text, setText] = useState("");
  const [rowsMax, setRowsMax] = useState(pageRowsAtOnce);
  const { zones, foundCount } = useMemo(() => zonesWorstFirst(view, { rowsMax, text }), [view.overview, rowsMax, text]);
  return (
    <AdminSheet title="Machines" actions={<MachineActions />}>
      <div className={styles.filter}>
        <input
          type="search"
          aria-label="Filter the machines"
          placeholder="Name, address, zone or state"
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
        <span role="status">
          {text.trim() === ""
            ? `${formatItems(view.overview.machines.length, "machine")}, ${formatItems(view.cluster.nodes.length, "node")}`
            : formatItems(foundCount, "result")}
        </span>
      </div>
      {foundCount > 0 && <ZoneTable zones={zones} />}
      {foundCount > rowsMax && <Button onClick={() => setRowsMax(rowsMax + pageRowsAtOnce)}>Show more</Button>}
    </AdminSheet>
  );
}

function MachineActions(): ReactNode {
  const { localNodes } = useAdmin();
  return (
    <Actions>
      <span className={styles.links}>
        {localNodes !== undefined && (
          <button
            type="button"
            className={parts.textButton}
            data-tip="A node stores data on this machine. To use another computer, add a machine."
            onClick={(event) => openAdminDialog({ kind: "addNode" }, event.currentTarget)}
          >
            Add a node
          </button>
        )}
        <TestFailureButton />
      </span>
    </Actions>
  );
}

/** The button that opens the dialog "Test a failure". */
export function TestFailureButton(): ReactNode {
  return (
    <Actions>
      <button
        type="button"
        className={parts.textButton}
        onClick={(event) => openAdminDialog({ kind: "testFailure", nodeIds: [], zone: "" }, event.currentTarget)}
      >
        Test a failure…
      </button>
    </Actions>
  );
}
