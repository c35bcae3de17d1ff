/** Interprets the test cases of microsoft/wopi-validator-core. Any element that it does not know fails its case. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseXml, type XmlElement } from "../../../../packages/gateway/src/http/xml-parser.ts";
import type { SendWopi, WopiAccess } from "../../../../packages/gateway/src/testing/office-server.ts";
import { childrenOf } from "../../../../packages/gateway/src/webdav/xml.ts";

/** The folder that contains the validator's `TestCases.xml` and its JSON schemas. */
export const validatorFolder = process.env["WOPI_VALIDATOR_TESTDATA"] ?? "";

const operations: Readonly<Record<string, string>> = {
  CheckFileInfo: "CheckFileInfo",
  GetFile: "GetFile",
  PutFile: "PUT",
  PutRelativeFile: "PUT_RELATIVE",
  Lock: "LOCK",
  UnlockAndRelock: "LOCK",
  RefreshLock: "REFRESH_LOCK",
  Unlock: "UNLOCK",
  GetLock: "GET_LOCK",
};

type Answer = Awaited<ReturnType<SendWopi>>;
type State = ReadonlyMap<string | undefined, unknown>;

const attributesOf = ({ attributes }: XmlElement) => Object.fromEntries(attributes.map((one) => [one.name, one.value]));
const listIn = (parent: XmlElement, name: string) => childrenOf(childrenOf(parent).find((one) => one.name === name));
/** The validator's documents are opaque to a host, so their names serve as their contents. */
const contentOf = (resourceId = "") => (resourceId.includes("ZeroByte") ? "" : resourceId);

/** Runs the core cases of these groups in order on one file. Returns the failed checks of each case by its name. */
export async function runValidator(groupNames: readonly string[], send: SendWopi, access: WopiAccess) {
  const root = parseXml(readFileSync(join(validatorFolder, "TestCases.xml")), Infinity);
  const groups = childrenOf(root).filter((group) => groupNames.includes(attributesOf(group)["Name"] ?? ""));
  const failuresByCase = new Map<string, readonly string[]>();
  for (const testCase of groups.flatMap((group) => listIn(group, "TestCases"))) {
    const { Name = "", Category } = attributesOf(testCase);
    if (Category !== "WopiCore") continue;
    const state = new Map<string | undefined, unknown>();
    const failures: string[] = [];
    for (const request of listIn(testCase, "Requests")) {
      const answer = await sendRequest(request, send, access);
      const validators = listIn(request, "Validators");
      const expectsError = /ResponseCodeValidator|LockMismatchValidator/.test(JSON.stringify(validators));
      if (!expectsError && answer.status !== 200) failures.push(`${request.name}: ${answer.status}`);
      for (const one of validators) if (!holds(one, answer, state)) failures.push(`${request.name}: ${one.name}`);
      for (const { Name: key, Source = "", SourceType } of listIn(request, "SaveState").map(attributesOf))
        state.set(key, SourceType === "Header" ? answer.headers.get(Source) : answer.json[Source]);
    }
    for (const request of listIn(testCase, "CleanupRequests")) await sendRequest(request, send, access);
    failuresByCase.set(Name, failures);
  }
  return failuresByCase;
}

function sendRequest(request: XmlElement, send: SendWopi, access: WopiAccess): Promise<Answer> {
  const { NewLock, Lock = NewLock, OldLock, ResourceId } = attributesOf(request);
  const headers = { ...(Lock && { "X-WOPI-Lock": Lock }), ...(OldLock && { "X-WOPI-OldLock": OldLock }) };
  const accessToken = listIn(request, "Mutators").map(attributesOf)[0]?.["Mutation"] ?? access.accessToken;
  return send({ ...access, accessToken }, operations[request.name] ?? "UNKNOWN", headers, contentOf(ResourceId));
}

function holds(validator: XmlElement, answer: Answer, state: State): boolean {
  const { ExpectedCode, ExpectedLock, ExpectedResourceId, Header = "", Schema } = attributesOf(validator);
  switch (validator.name) {
    case "Or":
      return childrenOf(validator).some((one) => holds(one, answer, state));
    case "ResponseCodeValidator":
      return answer.status === Number(ExpectedCode);
    case "LockMismatchValidator":
      return answer.status === 409 && answer.headers.get("X-WOPI-Lock") === ExpectedLock;
    case "ResponseContentValidator":
      return answer.text === contentOf(ExpectedResourceId);
    case "ResponseHeaderValidator":
      return answer.headers.has(Header) && isExpected(validator, answer.headers.get(Header), state);
    case "JsonResponseContentValidator":
      return childrenOf(validator).every((property) => hasProperty(property, answer, state));
    case "JsonSchemaValidator":
      return fits(
        answer.json,
        JSON.parse(readFileSync(join(validatorFolder, `${Schema}.json`), "utf8").trim()) as JsonSchema,
      );
    default:
      return false;
  }
}

const schemasOfProperties: Readonly<Record<string, JsonSchema>> = {
  StringProperty: { type: "string" },
  StringRegexProperty: { type: "string" },
  AbsoluteUrlProperty: { type: "string", format: "uri" },
  LongProperty: { type: "integer" },
  BooleanProperty: { type: "boolean" },
};

function hasProperty(property: XmlElement, { json }: Answer, state: State): boolean {
  const { Name = "", IsRequired } = attributesOf(property);
  if (json[Name] === undefined) return IsRequired !== "true";
  return fits(json[Name], schemasOfProperties[property.name] ?? { not: {} }) && isExpected(property, json[Name], state);
}

function isExpected(rule: XmlElement, value: unknown, state: State): boolean {
  const { ExpectedValue, ExpectedStateKey, ShouldMatch } = attributesOf(rule);
  const expected = ExpectedStateKey === undefined ? ExpectedValue : String(state.get(ExpectedStateKey));
  if (expected === undefined) return true;
  const isMatch =
    rule.name === "StringRegexProperty" ? new RegExp(expected).test(String(value)) : String(value) === expected;
  return isMatch === (ShouldMatch !== "false");
}

/** The keywords of JSON Schema that apply to the properties that Holdfast sends. */
interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly maxLength?: number;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly oneOf?: readonly JsonSchema[];
  readonly not?: JsonSchema;
}

function fits(
  value: unknown,
  { type, format, maxLength = Infinity, required = [], properties = {}, oneOf, not }: JsonSchema,
): boolean {
  const fields = Object(value) as Record<string, unknown>;
  return [
    type === undefined || [type].flat().includes(Number.isInteger(value) ? "integer" : typeof value),
    format !== "uri" || URL.canParse(String(value)),
    format !== "date-time" || /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/.test(String(value)),
    String(value).length <= maxLength,
    required.every((name) => name in fields),
    Object.entries(properties).every(([name, schema]) => !(name in fields) || fits(fields[name], schema)),
    oneOf === undefined || oneOf.filter((schema) => fits(value, schema)).length === 1,
    not === undefined || !fits(value, not),
  ].every(Boolean);
}
