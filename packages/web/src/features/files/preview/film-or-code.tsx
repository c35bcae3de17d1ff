import type { ReactNode } from "react";
import { useQuery } from "../../../lib/query.ts";
import type { DriveEntry } from "../model/entry.ts";
import { readBytes } from "./read-bytes.ts";
import { TextView } from "./text-view.tsx";
import { VideoView } from "./video-view.tsx";

/** Shows a ".ts" or ".mts" file, which is TypeScript or an MPEG transport stream. */
export function FilmOrCode({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const { data: isFilm, isPending } = useQuery({
    queryKey: ["isFilm", entry.id, entry.versionId],
    queryFn: async ({ signal }) => {
      const start = await readBytes(entry, { lengthBytes: 4096 }, signal);
      // Packets of 188 bytes begin with 0x47. Cameras put four bytes before each.
      const hasPackets = (lead: number) => [0, 1, 2].every((packet) => start[lead + packet * (188 + lead)] === 0x47);
      return hasPackets(0) || hasPackets(4);
    },
    staleTime: Infinity,
  });
  if (isPending) return null;
  return isFilm === true ? <VideoView entry={entry} /> : <TextView entry={entry} />;
}
