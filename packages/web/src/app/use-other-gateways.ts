import { useEffect } from "react";
import { basePath } from "../lib/base-path.ts";
import { gatewayUrls } from "../lib/rpc.ts";
import { after } from "../lib/time.ts";
import { useChrome } from "../ui/chrome-store.ts";
import { closeToast, showToast } from "../ui/toast-store.ts";

const offerAfterMs = 2000;

/**
 * Offers the other gateways when this one has been unreachable for two seconds. The web app does not switch
 * automatically, because that would interrupt uploads, and the browser has a separate session for each address.
 */
export function useOtherGateways(): void {
  const isLost = useChrome((chrome) => chrome.connection === "lost");
  useEffect(() => {
    if (!isLost || gatewayUrls.length < 2) return undefined;
    const others = gatewayUrls.filter(
      (url) => new URL(url).origin !== location.origin && (url.startsWith("https:") || location.protocol === "http:"),
    );
    const toastIds: number[] = [];
    const cancel = after(offerAfterMs, () => toastIds.push(...others.slice(0, 2).map(offer)));
    return () => {
      cancel();
      for (const id of toastIds) closeToast(id);
    };
  }, [isLost]);
}

function offer(url: string): number {
  return showToast(`${location.host} does not answer`, {
    detail: `Your files are also at ${new URL(url).host}. You may have to sign in there.`,
    isError: true,
    action: {
      label: "Go there",
      onSelect: () => location.assign(`${url}/${location.pathname.slice(basePath.length)}`),
    },
  });
}
