import { it } from "vitest";
import { Lan } from "./cluster/lan.ts";
import { hasCommand } from "./cluster/run-command.ts";
import { runMonth } from "./month/month.ts";

const missing = (await Lan.missing()) ?? ((await hasCommand(["promtool", "--version"])) ? undefined : "needs promtool");
if (missing !== undefined) console.log(`skipped: an administrator's month (${missing})`);

it.skipIf(missing !== undefined)(
  "three machines are built by the documents, and outlive the first one and all masters",
  () => runMonth("short", console.log),
);
