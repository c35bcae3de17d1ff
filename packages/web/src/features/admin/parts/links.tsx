import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";

interface NamedLinkProps {
  readonly name: string;
  readonly className?: string | undefined;
  /** The text of the link. It defaults to `name`. */
  readonly children?: ReactNode;
}

/** A link to a machine's page. */
export function MachineLink({ name, className, children = name }: NamedLinkProps): ReactNode {
  return (
    <Link to="/admin/machines/$name" params={{ name }} className={className}>
      {children}
    </Link>
  );
}

/** A link to a node's page. */
export function NodeLink({ name, className, children = name }: NamedLinkProps): ReactNode {
  return (
    <Link to="/admin/nodes/$name" params={{ name }} className={className}>
      {children}
    </Link>
  );
}
