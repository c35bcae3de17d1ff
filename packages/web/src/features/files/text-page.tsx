import { errorFromHttp } from "@holdfast/base";
import type { ReactNode } from "react";
import { contentUrl } from "../../lib/addresses.ts";
import { useQuery } from "../../lib/query.ts";
import { delay } from "../../lib/time.ts";
import type { DriveEntry } from "./model/entry.ts";
import styles from "./picture.module.css";

/** Enough text for the thumbnail. */
const readBytes = 900;
/** Wait before loading, so that files that are only scrolled past are not read. */
const stillMs = 250;
const cachedMs = 300_000;

/** Shows the start of a text file as a thumbnail. */
export function TextPage({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const url = contentUrl(entry, true);
  const { data: text } = useQuery({
    queryKey: ["textStart", url],
    queryFn: async ({ signal }) => {
      await delay(stillMs, signal);
      const answer = await fetch(url, { headers: { Range: `bytes=0-${readBytes - 1}` }, signal });
      if (!answer.ok) throw errorFromHttp(answer.status, await answer.text());
      return answer.text();
    },
    staleTime: Infinity,
    gcTime: cachedMs,
  });
  return text === undefined ? null : <pre className={`${styles["page"]} ${styles["text"]}`}>{text}</pre>;
}
