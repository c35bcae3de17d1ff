import { commandNamesOf, decodeJoinToken, isOnLoopback } from "@holdfast/base";
import type { CreateJoinTokenResponse } from "@holdfast/proto/drive/v1/drive";
import { installation } from "@holdfast/runtime/installation";
import type { CommandContext } from "../command.ts";
import { formatTime } from "../output.ts";
import { duration } from "../values.ts";

/** Formats a join token for `--json`. */
export function joinTokenDocument(issued: CreateJoinTokenResponse): Record<string, unknown> {
  const { joinTokenId, joinToken, command, expiresAtMs } = issued;
  return { joinTokenId, joinToken, command, expiresAtMs: Number(expiresAtMs) };
}

/** Prints the command for the new machine. Only the command goes to standard output, so that scripts can use it. */
export function showJoinCommand(issued: CreateJoinTokenResponse, { output }: Pick<CommandContext, "output">): void {
  const until = formatTime(issued.expiresAtMs);
  const { build } = commandNamesOf(installation());
  const place =
    build === undefined
      ? "after you have installed the same version of Holdfast there (with sudo if you use the Debian package)"
      : `in a checkout of Holdfast after \`${build}\``;
  output.note(
    `Run this join command on the new machine, ${place}. You can use it once, and it expires on ${until}. It will not be shown again.`,
  );
  const token = decodeJoinToken(issued.joinToken);
  if (token.ok && isOnLoopback(token.value))
    output.note(
      "The masters are listening on localhost only, so other machines cannot join yet. To allow that, restart the cluster with --advertise-host ADDRESS.",
    );
  output.line(issued.command);
}

/** The options of the commands that create a join token. */
export const joinTokenOptions = {
  ttl: { value: duration, default: "1h", help: "how long the join token is valid" },
  nodeOnly: { help: "let the machine store file data only, without receiving the cluster's keys" },
} as const;
