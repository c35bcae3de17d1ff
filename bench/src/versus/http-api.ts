/** The workloads' requests in Holdfast's own HTTP API. */
import type { EdgeClient } from "@holdfast/tests-harness";
import { Connection, expectSame } from "./connection.ts";
import { binaryContent, deepFolder, type FileApi } from "./store.ts";

interface Entry {
  readonly entryId: string;
  readonly name: string;
  /** JSON omits a size of 0. */
  readonly sizeBytes?: string;
}

/** Creates `deepFolder`, and returns the requests for the signed-in account. */
export async function openDrive({ origin, token }: EdgeClient): Promise<FileApi> {
  const authorization = `Authorization: Bearer ${token}\r\n`;
  const call = async <Answer = { readonly entry: Entry }>(connection: Connection, method: string, message: object) => {
    const { body } = await connection.send({
      method: "POST",
      target: `/holdfast.drive.v1.DriveService/${method}`,
      headers: `${authorization}Content-Type: application/json\r\n`,
      body: [Buffer.from(JSON.stringify(message))],
      isBodyKept: true,
    });
    return JSON.parse(body.toString()) as Answer;
  };
  using first = await Connection.open(origin);
  let folderId = "0";
  for (const name of deepFolder.split("/").slice(0, -1))
    folderId = (await call(first, "CreateFolder", { parentId: folderId, name })).entry.entryId;
  return {
    async upload(connection, folder, name, content) {
      const target = `/api/v1/files?parent=${folder === "" ? 0 : folderId}&name=${name}`;
      const [headers, body] = [authorization + binaryContent, content.pieces];
      const response = await connection.send({ method: "PUT", target, headers, body, isBodyKept: true });
      return { path: folder + name, id: (JSON.parse(response.body.toString()) as Entry).entryId, content };
    },
    download(connection, { id, content }) {
      const target = `/api/v1/files/${id}/content`;
      return connection.send({ method: "GET", target, headers: authorization, expectedBody: content.pieces });
    },
    async lookUp(connection, { path, content }) {
      const { entry } = await call(connection, "GetEntry", { path: `/${path}` });
      expectSame(Number(entry.sizeBytes ?? 0), content.sizeBytes);
    },
    async list(connection, files) {
      // The API sorts numbers in names by their value, so the order differs from that of S3.
      const missing = new Set(files.map(({ path }) => path));
      for (let offset = 0; offset < files.length;) {
        const { entries } = await call<{ readonly entries: readonly Entry[] }>(connection, "ListFolder", {
          folderId,
          offset,
        });
        for (const { name } of entries) missing.delete(deepFolder + name);
        offset += entries.length;
        expectSame(missing.size, files.length - offset);
      }
    },
    async rename(connection, { id }, targetName) {
      expectSame((await call(connection, "MoveEntry", { entryId: id, targetName })).entry.name, targetName);
    },
    createFolder: (connection, name) => call(connection, "CreateFolder", { name }),
  };
}
