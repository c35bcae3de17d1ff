import { Play } from "lucide-react";
import { useState, type ReactNode } from "react";
import { contentUrl } from "../../../../lib/addresses.ts";
import { t } from "../../../../lib/i18n.ts";
import type { DriveEntry } from "../../model/entry.ts";
import styles from "../preview.module.css";
import { useTags } from "./use-tags.ts";

/** Offers to play the other half of a pair on top of the still image, if it is a video that the browser can play. */
export function LivePhoto({ paired }: { readonly paired: DriveEntry }): ReactNode {
  const [state, setState] = useState<"still" | "playing" | "unplayable">("still");
  const { videoCodec } = useTags(paired);
  // Without a decoder, a browser plays only the sound and reports no error.
  const lacksCodec =
    videoCodec === "hevc" && document.createElement("video").canPlayType('video/mp4; codecs="hvc1.1.6.L93.B0"') === "";
  if (videoCodec === undefined || lacksCodec || state === "unplayable") return null;
  return (
    <>
      {state === "playing" && (
        <video
          className={styles["live"]}
          src={contentUrl(paired, true)}
          autoPlay
          playsInline
          onEnded={() => setState("still")}
          onError={() => setState("unplayable")}
        />
      )}
      <button type="button" className={styles["floating"]} onClick={() => setState("playing")}>
        <Play size={14} aria-hidden />
        {t("Play Live Photo")}
      </button>
    </>
  );
}
