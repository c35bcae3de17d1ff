/** Chooses how a document is shown: drawn in the browser, else as LibreOffice's pages, else as its text. */
import { useState, type ReactNode } from "react";
import { contentUrl } from "../../../../lib/addresses.ts";
import { explainFailure } from "../../../../lib/failure.ts";
import { ListFailure } from "../../list-states.tsx";
import type { DriveEntry } from "../../model/entry.ts";
import { NotShown } from "../not-shown.tsx";
import { drawnFormatOf, hasOnlyText } from "../viewer.ts";
import { Opening } from "./document-controls.tsx";
import { DocumentText } from "./document-text.tsx";
import { FramedDocument } from "./framed-document.tsx";
import type { Problem } from "./messages.ts";
import { useReading } from "./use-reading.ts";

const reasons: Readonly<Record<Problem, string>> = {
  locked: "The file is locked with a password or a key. Download it, and open it in its own program.",
  unknown: "The file is in a format that can’t be read here. Download it, and open it in its own program.",
  damaged: "The file is damaged: it is incomplete, or breaks the rules of its format.",
  tooLarge: "The file is too large to be shown here.",
  tookTooLong: "Drawing this file takes too long.",
};

/** Shows a PDF, an Office file, an e-book or a mail. */
export function DocumentView({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const [problem, setProblem] = useState<Problem>();
  const [isTextWanted, setTextWanted] = useState(false);
  const format = drawnFormatOf(entry.name);
  const onText = () => setTextWanted(true);
  if (hasOnlyText(entry.name)) return <OnlyText entry={entry} problem="unknown" />;
  if (isTextWanted) return <OnlyText entry={entry} problem="unknown" onBack={() => setTextWanted(false)} />;
  if (format !== undefined && problem === undefined) {
    const source = { url: contentUrl(entry, true), sizeBytes: entry.sizeBytes };
    // A PDF's pages have their text for screen readers already.
    const text = format === "pdf" ? {} : { onText };
    return <FramedDocument entry={entry} format={format} source={source} onProblem={setProblem} {...text} />;
  }
  if (problem === "locked" || problem === "damaged") return <NotShown entry={entry} reason={reasons[problem]} />;
  // LibreOffice would not be faster.
  if (problem === "tooLarge" || problem === "tookTooLong") return <OnlyText entry={entry} problem={problem} />;
  return <ConvertedPages entry={entry} problem={problem ?? "unknown"} onText={onText} />;
}

interface FallbackProps {
  readonly entry: DriveEntry;
  /** The problem to report if the gateway gives no reason of its own. */
  readonly problem: Problem;
}

function ConvertedPages({ entry, problem, onText }: FallbackProps & { readonly onText: () => void }): ReactNode {
  const { data, isPending } = useReading(entry, "pages");
  const [hasFailed, setFailed] = useState(false);
  if (isPending) return <Opening entry={entry} onText={onText} />;
  if (data?.value === undefined || hasFailed) return <OnlyText entry={entry} problem={problem} />;
  return (
    <FramedDocument entry={entry} format="pdf" source={data.value} onProblem={() => setFailed(true)} onText={onText} />
  );
}

function OnlyText({ entry, problem, onBack }: FallbackProps & { readonly onBack?: () => void }): ReactNode {
  const { data, error, refetch } = useReading(entry, "text");
  if (error !== null) return <ListFailure failure={explainFailure(error)} onRetry={refetch} />;
  if (data === undefined) return <Opening entry={entry} />;
  const { sections = [], isTruncated = false } = data.value ?? {};
  const hasText = sections.some(({ text }) => text.trim() !== "");
  const reason =
    data.value === undefined ? (data.refusal ?? reasons[problem]) : "Only its text could be shown, and it has none.";
  if (!hasText && onBack === undefined) return <NotShown entry={entry} reason={reason} />;
  const note = hasText
    ? `This is only ${isTruncated ? "a part of " : ""}its text, without layout and pictures.`
    : reason;
  return <DocumentText name={entry.name} sections={sections} note={note} onBack={onBack} />;
}
