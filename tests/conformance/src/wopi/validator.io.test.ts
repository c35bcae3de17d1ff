import { existsSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { startHttpGateway } from "../../../../packages/gateway/src/testing/http-gateway.ts";
import { openDocument, startOfficeServer, wopiSender } from "../../../../packages/gateway/src/testing/office-server.ts";
import { runValidator, validatorFolder } from "./validator.ts";

const groups =
  "CheckFileInfoSchema BaseWopiViewing Locks GetLock ExtendedLockLength EditFlows FileVersion PutRelativeFileUnsupported";

if (!existsSync(validatorFolder)) console.log("skipped: the WOPI validator's cases (set WOPI_VALIDATOR_TESTDATA)");

test.skipIf(!existsSync(validatorFolder))("37 of the WOPI validator's 38 cases pass through two gateways", async () => {
  const office = await startOfficeServer();
  onTestFinished(office.stop);
  const edge = await startHttpGateway({ gateway: { office: office.config } });
  onTestFinished(() => edge.stop());
  const entryId = BigInt(await edge.store("test.docx", Buffer.from("first")));
  const access = await openDocument(edge, (await edge.signIn()).token, entryId);
  const results = await runValidator(groups.split(" "), wopiSender([edge.origin, await edge.serveSecond()]), access);
  expect(results.size).toBe(38);
  // This case saves the content that the previous case has left, and Holdfast creates no version for identical content.
  expect([...results].filter(([, failures]) => failures.length > 0)).toEqual([
    ["files.PutFileReturnsDifferentVersion", ["PutFile: ResponseHeaderValidator"]],
  ]);
});
