import { useLayoutEffect, useRef, type ReactNode } from "react";
import { safeFragment } from "./safe-html.ts";

interface HtmlViewProps {
  readonly html: string;
  readonly className: string | undefined;
}

/** Shows untrusted HTML after sanitising it. */
export function HtmlView({ html, className }: HtmlViewProps): ReactNode {
  const place = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => place.current?.replaceChildren(safeFragment(html)), [html]);
  return <div ref={place} className={className} />;
}
