import { sendCommand } from "../../admin/carry-out.ts";
import { nodeName } from "../../admin/find-node.ts";
import { readFleet } from "../../admin/fleet-view.ts";
import { joinTokenDocument, joinTokenOptions, showJoinCommand } from "../../admin/join-command.ts";
import { readStatus } from "../../admin/status-view.ts";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { formatTable, formatTime } from "../../output.ts";
import { openSession } from "../../session.ts";
import { anyText, wholeNumber } from "../../values.ts";

/** The largest number with nine digits, which always fits the protocol's 32-bit token id. */
const joinTokenIdMax = 999_999_999;
export const adminJoinTokenCreate = defineCommand({
  name: "admin node join-token create",
  summary: "create a token that lets one new node join",
  options: {
    ...joinTokenOptions,
    label: { value: anyText(), help: "a label to show in the list of tokens" },
    rotate: { help: "revoke all earlier tokens first" },
  },
  examples: ['holdfast admin node join-token create --ttl 2h --label "new NAS"'],
  async run({ ttl, label = "", nodeOnly, rotate }, context) {
    const session = await openSession();
    if (rotate) await sendCommand(session, { case: "revokeJoinToken", value: { isAll: true } }, context);
    const issued = await session.admin.createJoinToken({ lifetimeMs: BigInt(ttl), label, givesKeys: !nodeOnly });
    context.output.document(joinTokenDocument(issued));
    showJoinCommand(issued, context);
  },
});

export const adminJoinTokenLs = defineCommand({
  name: "admin node join-token ls",
  summary: "list join tokens",
  examples: ["holdfast admin node join-token ls"],
  async run(_given, { output }) {
    const session = await openSession();
    const { joinTokens } = await readFleet(session);
    const status = await readStatus(session);
    const rows = joinTokens.map((token) => ({
      joinTokenId: token.joinTokenId,
      label: token.label,
      issuedAtMs: Number(token.issuedAtMs),
      expiresAtMs: Number(token.expiresAtMs),
      usedByNodeId: token.usedByNodeId === 0 ? undefined : token.usedByNodeId,
      replacesNodeId: token.replacesNodeId === 0 ? undefined : token.replacesNodeId,
      actor: token.actor,
    }));
    output.document({ joinTokens: rows });
    if (rows.length === 0) return output.line("There are no join tokens.");
    output.line(
      formatTable(
        ["ID", "LABEL", "EXPIRES", "REPLACES", "USED BY", "CREATED BY"],
        rows.map((token) => [
          token.joinTokenId,
          token.label,
          formatTime(token.expiresAtMs),
          token.replacesNodeId === undefined ? "-" : nodeName(status, token.replacesNodeId),
          token.usedByNodeId === undefined ? "-" : nodeName(status, token.usedByNodeId),
          token.actor,
        ]),
      ),
    );
  },
});

export const adminJoinTokenRevoke = defineCommand({
  name: "admin node join-token revoke",
  summary: "revoke a join token",
  arguments: { id: { value: wholeNumber(joinTokenIdMax), isOptional: true, help: "the id of the join token" } },
  options: { all: { help: "revoke all join tokens" } },
  examples: ["holdfast admin node join-token revoke 3"],
  async run({ id, all }, context) {
    const isTokenNamed = id !== undefined;
    if (isTokenNamed === all) throw new UsageError("Specify either the id of a join token or --all.");
    const value = { joinTokenId: id ?? 0, isAll: all };
    const { index } = await sendCommand(await openSession(), { case: "revokeJoinToken", value }, context);
    context.output.document({ ...value, index });
    context.output.line(all ? "All join tokens were revoked." : `Join token ${id} was revoked.`);
  },
});
