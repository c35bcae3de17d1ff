import { useState, type ReactNode } from "react";
import { formatItems, formatMoment, formatWhen } from "../../lib/format.ts";
import { problemOf } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { tellIncidents, type Incident } from "./model/incident-words.ts";
import styles from "./security-page.module.css";
import { useSecurityQuery } from "./security-queries.ts";

const shownAtFirst = 12;

const load = async (): Promise<readonly Incident[]> =>
  (await security.listHistory({})).incidents.map(({ atMs, ...incident }) => ({ ...incident, atMs: Number(atMs) }));

/** What happened to the account recently. */
export function RecentActivity(): ReactNode {
  const { data = [], error } = useSecurityQuery("history", load);
  const [isAll, setAll] = useState(false);
  const incidents = tellIncidents(data);
  const shown = isAll ? incidents : incidents.slice(0, shownAtFirst);
  return (
    <section className={styles["activity"]} aria-label="Recent activity">
      <header className={styles["head"]}>
        <h2>Recent activity</h2>
      </header>
      {error !== null && <p role="alert">{problemOf(error)}</p>}
      <ul>
        {shown.map((incident, position) => (
          <li key={position} className={incident.isWarning ? styles["warning"] : ""}>
            {incident.text}
            <small title={formatMoment(incident.atMs)}>{whenAndWhere(incident)}</small>
          </li>
        ))}
      </ul>
      {shown.length < incidents.length && <Button onClick={() => setAll(true)}>Show older ones</Button>}
    </section>
  );
}

function whenAndWhere({ kind, atMs, count, address }: Incident): string {
  const parts = [formatWhen(atMs, nowMs())];
  if (count > 1 && kind !== "attemptsFailed") parts.push(formatItems(count, "time"));
  if (address !== "") parts.push(address);
  return parts.join(" · ");
}
