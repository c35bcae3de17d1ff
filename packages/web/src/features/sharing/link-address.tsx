import { isLoopbackUrl } from "@holdfast/base";
import { Check, Copy } from "lucide-react";
import { useEffect, useRef, useState, type MouseEvent, type ReactNode } from "react";
import { gatewayUrl } from "../../lib/base-path.ts";
import { copyText } from "../../lib/copy-text.ts";
import { after } from "../../lib/time.ts";
import { afterUnsavedInput } from "../../ui/unsaved-input.ts";
import styles from "./link-section.module.css";

const copiedMs = 2000;

/** Shows a link's URL with a copy button. If the browser refuses to copy, the URL is selected for Ctrl+C. */
export function LinkAddress({ address: serverAddress }: { readonly address: string }): ReactNode {
  // Without `--public-url` a gateway does not know under which path a proxy has put it.
  const address = serverAddress.replace(`//${location.host}/s/`, () => `//${location.host}${gatewayUrl("s/")}`);
  const input = useRef<HTMLInputElement>(null);
  const [isCopied, setCopied] = useState(false);
  useEffect(() => (isCopied ? after(copiedMs, () => setCopied(false)) : undefined), [isCopied]);
  if (address === "")
    return <p className={styles["note"]}>Its address can’t be shown again, because the cluster has a new key.</p>;
  // Whoever copies the URL is about to send it, and expects the settings on screen to be in force.
  const copy = ({ currentTarget }: MouseEvent) =>
    afterUnsavedInput(
      () =>
        void copyText(address, currentTarget).then((isDone) => (isDone ? setCopied(true) : input.current?.select())),
    );
  const Icon = isCopied ? Check : Copy;
  return (
    <>
      <div className={styles["address"]}>
        <input ref={input} readOnly value={address} aria-label="Address" onFocus={({ target }) => target.select()} />
        <button type="button" onClick={copy}>
          <Icon size={16} aria-hidden />
          <span aria-live="polite">{isCopied ? "Copied" : "Copy"}</span>
        </button>
      </div>
      {isLoopbackUrl(address) && (
        <p className={styles["note"]}>
          This address works only on this computer. For others, open Holdfast by its address in the network, and copy
          the link there.
        </p>
      )}
    </>
  );
}
