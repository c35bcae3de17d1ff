import { decodeJoinToken, isOnLoopback } from "@holdfast/base";
import type { CreateJoinTokenResponse } from "@holdfast/proto/drive/v1/drive";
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
  output.note(
    `Type this on the new machine, in a checkout after \`npm run build\`; it works once, until ${until}, and is not shown again:`,
  );
  const token = decodeJoinToken(issued.joinToken);
  if (token.ok && isOnLoopback(token.value))
    output.note(
      "The masters listen on loopback, so it works on their machine only. For others start the cluster with --advertise-host ADDRESS.",
    );
  output.line(issued.command);
}

/** The options of the commands that make a join token. */
export const joinTokenOptions = {
  ttl: { value: duration, default: "1h", help: "how long the token works" },
  nodeOnly: { help: "the machine only stores chunks, and does not get the cluster's keys" },
} as const;
