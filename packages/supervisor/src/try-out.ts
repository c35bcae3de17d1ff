// The cluster in compose/compose.yaml has no supervisor, so this program performs two of the supervisor's tasks:
//   keys GATEWAY_URL...        creates the missing keys and the address list in the data folder
//   welcome SHOWN_URL OWN_URL  waits until the gateway is ready, and then prints the setup link and the ready line
import { readFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { ignoringCodes } from "@holdfast/base";
import { makeFilesPrivate, saveFile } from "@holdfast/runtime/node";
import { openAuthority } from "@holdfast/trust";
import { saveAuthorityFile } from "@holdfast/trust/node";
import { writeAddresses } from "./machine/machine-file.ts";
import { probeGateway } from "./probe-gateway.ts";
import { saveSecretFile } from "./secret-file.ts";

const { HOLDFAST_DATA: dataPath = "", HOLDFAST_CLUSTER_ID: clusterId = "", HOLDFAST_MASTERS = "" } = process.env;
const readyTimeoutMs = 180_000;

async function saveKeys(gateways: readonly string[]): Promise<void> {
  makeFilesPrivate();
  const authority = openAuthority(await saveAuthorityFile(path.join(dataPath, "authority.pem"), clusterId));
  await saveFile(path.join(dataPath, "authority.crt"), () => authority.certificate);
  await saveSecretFile(path.join(dataPath, "join.secret"));
  const masters = HOLDFAST_MASTERS.split(",").map((address, position) => ({ id: position + 1, address }));
  await writeAddresses(dataPath, { masters, gateways });
}

async function welcome([shownUrl, ownUrl]: readonly string[]): Promise<void> {
  while ((await probeGateway(`${ownUrl}/readyz`))?.isOk !== true) {
    if (performance.now() > readyTimeoutMs) fail('Holdfast is not ready. Run "docker compose logs" to find out why.');
    await delay(250);
  }
  const link = await readFile(path.join(dataPath, "setup-url"), "utf8").catch(ignoringCodes("ENOENT"));
  if (link !== undefined) process.stdout.write(`Create the first account (this link works once): ${link}`);
  process.stdout.write(`Holdfast is ready: ${shownUrl}\n`);
}

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

const [step, ...urls] = process.argv.slice(2);
if (dataPath !== "" && step === "keys") await saveKeys(urls);
else if (dataPath !== "" && step === "welcome") await welcome(urls);
else fail("This program is started by compose/compose.yaml.");
