import type { Incident } from "../../kernel/feature.ts";
import { permittedByGateway } from "../../kernel/resources.ts";

/**
 * The defaults for commands about accounts. They are allowed on a full disk, because freeing space requires signing in.
 */
export const accountCommand = {
  onFullDisk: "allow",
  // Hashes and tokens are left out, because they may differ in a retry.
  identify: (command: {
    readonly kind: string;
    readonly userId?: number;
    readonly email?: string;
    readonly name?: string | undefined;
  }) => [command.userId, command.email, command.name],
  access: permittedByGateway,
} as const;

/** The `incident` of an event that needs no detail. */
export function ofAccount({ userId }: { readonly userId: number }): Incident {
  return { userId };
}
