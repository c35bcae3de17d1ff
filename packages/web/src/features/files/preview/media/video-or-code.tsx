import type { ReactNode } from "react";
import { useQuery } from "../../../../lib/query.ts";
import type { DriveEntry } from "../../model/entry.ts";
import { readBytes } from "../read-bytes.ts";
import { TextView } from "../text-view.tsx";
import { VideoView } from "./video-view.tsx";

/** Each packet of a transport stream begins with the sync byte. Cameras put a timecode before each packet. */
const packetBytes = 188;
const syncByte = 0x47;
const timecodeBytes = 4;

/** Shows a ".ts" or ".mts" file, which is TypeScript or an MPEG transport stream. */
export function VideoOrCode({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const { data: isVideo, isPending } = useQuery({
    queryKey: ["isVideo", entry.id, entry.versionId],
    queryFn: async ({ signal }) => {
      const start = await readBytes(entry, { lengthBytes: 4096 }, signal);
      const hasPackets = (lead: number) =>
        [0, 1, 2].every((packet) => start[lead + packet * (packetBytes + lead)] === syncByte);
      return hasPackets(0) || hasPackets(timecodeBytes);
    },
    staleTime: Infinity,
  });
  if (isPending) return null;
  // If the start of the file could not be read, the text view reads it again and reports the error.
  return isVideo === true ? <VideoView entry={entry} /> : <TextView entry={entry} />;
}
