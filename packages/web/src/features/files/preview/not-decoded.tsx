import type { ReactNode } from "react";
import { thumbnailUrl } from "../../../lib/addresses.ts";
import { useQuery } from "../../../lib/query.ts";
import type { DriveEntry } from "../model/entry.ts";
import { NotShown } from "./not-shown.tsx";

/**
 * For a file that the browser can't decode. Browsers don't tell a damaged file from a format that they don't know, so
 * the gateway is asked. `otherwise` is shown if it finds no fault with the file.
 */
export function NotDecoded({
  entry,
  otherwise,
}: {
  readonly entry: DriveEntry;
  readonly otherwise: string;
}): ReactNode {
  const url = thumbnailUrl(entry);
  const { data = "" } = useQuery({
    queryKey: ["thumbnail failure", url],
    queryFn: async ({ signal }) => {
      const answer = await fetch(url, { signal });
      return answer.status === 422 ? ((await answer.json()) as { readonly message: string }).message : "";
    },
    staleTime: Infinity,
  });
  return <NotShown entry={entry} reason={data === "" ? otherwise : data} />;
}
