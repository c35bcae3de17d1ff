import { Check, Copy } from "lucide-react";
import { useState, type MouseEvent } from "react";
import { copyText } from "../../../lib/copy-text.ts";
import { after } from "../../../lib/time.ts";

const resultShownMs = 2000;
const messages = { copied: "Copied", failed: "Select the text and press Ctrl+C" } as const;

/**
 * Returns what a button needs to copy `text`: a click handler, an icon, and a message that reports the result for a
 * short time.
 */
export function useCopy(text: string) {
  const [result, setResult] = useState<keyof typeof messages>();
  const copy = async (button: Element) => {
    setResult((await copyText(text, button)) ? "copied" : "failed");
    after(resultShownMs, () => setResult(undefined));
  };
  return {
    onClick: (event: MouseEvent) => void copy(event.currentTarget),
    icon: result === "copied" ? <Check size={16} aria-hidden /> : <Copy size={16} aria-hidden />,
    message: result && messages[result],
  };
}
