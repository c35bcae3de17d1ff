import { assert } from "@holdfast/base";
import { DeviceService } from "@holdfast/proto/devices/v1/devices";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { once } from "../fs/limits/incoming-bytes.ts";
import { newName, type Person } from "./access-table/scene.ts";
import { apiOf } from "./calls.ts";
import { clientOf } from "./connect-clients.ts";
import type { HttpGateway } from "./http-gateway.ts";

/** The headers that the protocol requires in every request. */
export const mcpHeaders = { "Content-Type": "application/json", Accept: "application/json, text/event-stream" };

interface ToolResult {
  readonly isError?: boolean;
  readonly content: readonly { readonly text?: string; readonly data?: string }[];
  readonly structuredContent: { readonly text: string; readonly version: string; readonly [field: string]: unknown };
}

/** Gives a person a new folder, and connects an assistant that may change it. Paths start at that folder. */
export async function connectAssistant(edge: HttpGateway, { caller, token }: Pick<Person, "caller" | "token">) {
  const name = newName();
  const files = () => edge.gateway.files(caller, edge.scope());
  const { entryId: folderId } = await files().mkdir({ parent: { id: 0n }, name });
  const request = { name, folderId, mayWrite: true };
  const { password, mcpUrl } = await clientOf(edge, DeviceService, token).connectAssistant(request);
  const post = (body: string, headers: Record<string, string> = { Authorization: `Bearer ${password}` }) =>
    fetch(mcpUrl, { method: "POST", headers: { ...mcpHeaders, ...headers }, body });
  const call = async (tool: string, input: object, credential = password): Promise<ToolResult> => {
    const message = { jsonrpc: "2.0", id: 1, method: "tools/call", params: { name: tool, arguments: input } };
    const text = await (await post(JSON.stringify(message), { Authorization: `Bearer ${credential}` })).text();
    const { result } = JSON.parse(/^data: (.*)$/m.exec(text)?.[1] ?? text) as { result?: ToolResult };
    if (result === undefined) throw new Error(text);
    return result;
  };
  const at = (path: string) => ({ path: `/${name}${path}` });
  const bytesOf = async (path: string): Promise<Buffer> => {
    const { entry } = await files().stat(at(path));
    return Buffer.from(await (await edge.get(String(entry.entryId), { Authorization: `Bearer ${token}` })).bytes());
  };
  const pathsIn = async (folder: string): Promise<string[]> => {
    const paths: string[] = [];
    for (const entry of (await files().listPage(at(folder), { limit: 1000 })).entries) {
      const path = `${folder}${entry.name}`;
      paths.push(...(entry.kind === EntryKind.FOLDER ? [`${path}/`, ...(await pathsIn(`${path}/`))] : [path]));
    }
    return paths;
  };
  return {
    name,
    folderId,
    password,
    mcpUrl,
    post,
    call,
    /** Calls a tool that must succeed, and returns its fields. */
    async use(tool: string, input: object) {
      const result = await call(tool, input);
      if (result.isError === true) throw new Error(result.content[0]?.text);
      return result.structuredContent;
    },
    /** Calls a tool that must fail, and returns its message. */
    async refusal(tool: string, input: object, credential = password) {
      const result = await call(tool, input, credential);
      assert(result.isError === true, "the tool refuses the call");
      return result.content[0]?.text;
    },
    /** The remaining functions act as the person. */
    files,
    api: () => apiOf(edge.gateway, caller, edge.scope()),
    idOf: async (path: string) => (await files().stat(at(path))).entry.entryId,
    save(path: string, content: string | Uint8Array) {
      const cut = path.lastIndexOf("/");
      const target = { parent: at(path.slice(0, cut)), name: path.slice(cut + 1) };
      const rules = { createParents: true, onConflict: ConflictPolicy.REPLACE };
      return files().write(target, { source: once(Buffer.from(content)) }, rules);
    },
    bytesOf,
    /** Returns the paths of all items. The path of a folder ends with a slash. */
    paths: () => pathsIn("/"),
    /** Returns the content of each item by path. */
    async tree() {
      const contents: Record<string, string> = {};
      for (const path of await pathsIn("/"))
        contents[path] = path.endsWith("/") ? "" : (await bytesOf(path)).toString("latin1");
      return contents;
    },
  };
}
