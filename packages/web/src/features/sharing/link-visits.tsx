import { formatBytes } from "@holdfast/base";
import type { Link, LinkVisit } from "@holdfast/proto/model/v1/link";
import { useState, type ReactNode } from "react";
import { clientWords } from "../../lib/client-words.ts";
import { capitalized, formatDay, formatItems, formatMoment, formatTimeOfDay } from "../../lib/format.ts";
import { problemOf, useQuery } from "../../lib/query.ts";
import { links } from "./link-client.ts";
import styles from "./link-section.module.css";

/** A collapsible list of a link's visits, which is loaded when the user opens it. */
export function LinkVisits({ link }: { readonly link: Link }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const { data, error } = useQuery({
    queryKey: ["links", "visits", String(link.linkId)],
    queryFn: ({ signal }) => links.listLinkVisits({ linkId: link.linkId }, { signal }),
    enabled: isOpen,
  });
  const visits = data?.visits ?? [];
  return (
    <details className={styles["visits"]} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Who used it</summary>
      <ul>
        {visits.map((visit, position) => (
          <VisitRow key={position} visit={visit} />
        ))}
      </ul>
      <p className={styles["note"]}>
        {problemOf(error)}
        {data !== undefined && link.visitCount > visits.length && `These are the last ${visits.length}. `}
        {visits.some(({ senderName }) => senderName !== "") && "Visitors can give any name."}
      </p>
    </details>
  );
}

function VisitRow({ visit }: { readonly visit: LinkVisit }): ReactNode {
  const { senderName, uploadedFileCount, ip } = visit;
  const atMs = Number(visit.atMs);
  const sent = `Sent ${formatItems(uploadedFileCount, "file")} (${formatBytes(Number(visit.uploadedBytes))})`;
  const did = uploadedFileCount > 0 ? sent : visit.hasDownloaded ? "Viewed or downloaded files" : "Opened the link";
  return (
    <li>
      <div className={styles["words"]}>
        <p>{senderName === "" ? did : `${senderName} · ${did}`}</p>
        <p className={styles["note"]}>{[capitalized(clientWords(visit.client)), ip].filter(Boolean).join(" · ")}</p>
      </div>
      <span className={styles["note"]} title={formatMoment(atMs)}>
        {formatDay(atMs)}, {formatTimeOfDay(atMs)}
      </span>
    </li>
  );
}
