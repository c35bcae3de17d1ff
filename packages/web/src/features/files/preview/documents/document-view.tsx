import { extensionOf } from "@holdfast/base";
import { useState, type ReactNode } from "react";
import { contentUrl } from "../../../../lib/addresses.ts";
import type { DriveEntry } from "../../model/entry.ts";
import { NotShown } from "../not-shown.tsx";
import { FramedDocument } from "./framed-document.tsx";
import type { Format, Problem } from "./messages.ts";

const formats: Readonly<Record<Format, string>> = {
  pdf: "pdf",
  docx: "docx docm dotx dotm",
  xlsx: "xlsx xlsm xltx xltm",
  pptx: "pptx pptm ppsx ppsm potx potm",
};

const reasons: Readonly<Record<Problem, string>> = {
  locked: "It is locked with a password. Open it in the program that made it.",
  unknown: "It is of a kind that nothing here can read. The file itself may be fine.",
  tooLarge: "It is too large to be shown in a browser.",
  tooSlow: "Drawing it took too long. The file itself may be fine.",
  damaged: "It is damaged, or not what its name says.",
};

/** Shows a PDF or an Office file. */
export function DocumentView({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const [problem, setProblem] = useState<Problem>();
  const extension = extensionOf(entry.name);
  const format = (Object.keys(formats) as Format[]).find((one) => formats[one].split(" ").includes(extension));
  if (format === undefined || problem !== undefined)
    return <NotShown entry={entry} reason={reasons[problem ?? "unknown"]} />;
  const source = { url: contentUrl(entry, true), sizeBytes: entry.sizeBytes };
  return <FramedDocument entry={entry} format={format} source={source} onProblem={setProblem} />;
}
