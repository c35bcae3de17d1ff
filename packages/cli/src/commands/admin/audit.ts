import { counted } from "@holdfast/base";
import { AuditService } from "@holdfast/proto/audit/v1/audit";
import { defineCommand, type CommandContext } from "../../command.ts";
import { printable } from "../../output.ts";
import { remoteFolderPath } from "../../remote-path.ts";
import { edgeClient, openSession } from "../../session.ts";
import { sendChange, withRetries } from "../../transfer/retry.ts";

async function openAudit() {
  return edgeClient(AuditService, (await openSession()).profile);
}

async function showState(client: Awaited<ReturnType<typeof openAudit>>, { output, signal }: CommandContext) {
  const state = await withRetries(() => client.getAuditLog({}, { signal }), signal);
  const { isOn, path, owner, includesAppData, lastError } = state;
  const [waitingCount, missedCount] = [Number(state.waitingCount), Number(state.missedCount)];
  output.document({ isOn, path, owner, includesAppData, waitingCount, missedCount, lastError });
  const folder =
    path === "" ? "a folder that has been deleted" : printable(owner === "" ? path : `${path} of ${owner}`);
  output.line(isOn ? `The audit log is on, and is written to ${folder}.` : "The audit log is off.");
  if (isOn && includesAppData) output.line("It includes reads of application data.");
  const outlook = lastError === "" ? "will be written shortly." : `could not be written. ${printable(lastError)}`;
  if (waitingCount > 0) output.line(`${counted(waitingCount, "line")} ${outlook}`);
  if (missedCount > 0) output.line(`It has missed ${counted(missedCount, "action")}.`);
}

export const adminAuditEnable = defineCommand({
  name: "admin audit enable",
  summary: "start recording every change, sign-in and read",
  details:
    "Everybody who can read the folder can see the names of all users' files. Run the command again to choose another folder.",
  arguments: { folder: { value: remoteFolderPath, help: "an empty folder to which you can add files" } },
  options: { includeAppData: { help: "also record an app's reads of its own application data" } },
  examples: ['holdfast admin audit enable "/Team folders/Audit"'],
  async run({ folder: path, includeAppData: includesAppData }, context) {
    const client = await openAudit();
    await sendChange(client.setAuditLog, { path, includesAppData }, context.signal);
    await showState(client, context);
  },
});

export const adminAuditDisable = defineCommand({
  name: "admin audit disable",
  summary: "turn the audit log off",
  details: "The lines that are still waiting are written immediately, and the existing files are kept.",
  examples: ["holdfast admin audit disable"],
  async run(_given, context) {
    const client = await openAudit();
    await sendChange(client.setAuditLog, { path: "" }, context.signal);
    await showState(client, context);
  },
});

export const adminAuditShow = defineCommand({
  name: "admin audit show",
  summary: "show whether the audit log is on, and where it is written",
  examples: ["holdfast admin audit show"],
  run: async (_given, context) => showState(await openAudit(), context),
});

export const adminAuditDismiss = defineCommand({
  name: "admin audit dismiss",
  summary: "dismiss the warning about actions that the audit log has missed",
  examples: ["holdfast admin audit dismiss"],
  async run(_given, { output, signal }) {
    await sendChange((await openAudit()).dismissAuditGaps, {}, signal);
    output.document({ missedCount: 0 });
    output.line("The warning was dismissed.");
  },
});
