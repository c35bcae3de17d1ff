import { decodeFileTime, plainBytes, systemClient } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { vi } from "vitest";
import { once } from "../../../gateway/src/fs/limits/incoming-bytes.ts";
import { Requester } from "../../../gateway/src/fs/requester.ts";
import { ada, startHttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import { splitPath } from "../remote-path.ts";
import { describeContent } from "./local-tree.ts";

/** Starts a cluster in memory for tests that extract archives. */
export async function startExtractingCluster() {
  const edge = await startHttpGateway();
  const passwordHash = await edge.gateway.passwordHasher.hash(ada.password, systemClient);
  let userCount = 0;

  /** Creates an account, and makes the commands use it. */
  async function newUser() {
    const email = `user${++userCount}@example.org`;
    await new Requester(edge.masters, edge.caller, edge.scope()).execute("createUser", { email, passwordHash });
    const { caller, token } = await edge.signIn({ ...ada, email });
    const files = () => edge.gateway.files(caller, edge.scope());
    const use = (): void => void vi.stubEnv("HOLDFAST_SERVER", edge.origin).stubEnv("HOLDFAST_TOKEN", token);
    use();

    /** Describes the files and folders below a folder, in the same form as `localTree`. */
    async function tree(folder: string, below = ""): Promise<Record<string, string>> {
      const found: Record<string, string> = {};
      for (const { name, kind, entryId } of (await files().listPage({ path: `${folder}/${below}` }, { limit: 16_000 }))
        .entries) {
        const file = kind === EntryKind.FILE ? await files().open({ id: entryId }) : undefined;
        const content = file?.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, edge.scope());
        found[below + name] = content === undefined ? "folder" : describeContent(await edge.readAll(content));
        if (file === undefined) Object.assign(found, await tree(folder, `${below}${name}/`));
      }
      return found;
    }

    return {
      email,
      caller,
      token,
      files,
      use,
      tree,
      put(path: string, content: Uint8Array | string) {
        const { folder, name } = splitPath(path);
        const rules = { createParents: true, onConflict: ConflictPolicy.REPLACE };
        return files().write(
          { parent: { path: folder }, name },
          { source: once(plainBytes(Buffer.from(content))) },
          rules,
        );
      },
      /** Returns the modification date in ISO 8601. */
      dateOf: async (path: string) =>
        new Date(decodeFileTime((await files().stat({ path })).entry.modifiedAtMs)).toISOString(),
    };
  }

  return { edge, newUser };
}
