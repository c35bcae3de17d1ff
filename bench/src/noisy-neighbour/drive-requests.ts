import type { Connection } from "../versus/connection.ts";

/** The requests of one account to the HTTP API. Each rejects unless the status is 2xx. */
export class DriveRequests {
  readonly #authorization: string;

  constructor(token: string) {
    this.#authorization = `Authorization: Bearer ${token}\r\n`;
  }

  /** Calls a method of `DriveService`, and returns the JSON of its answer. */
  call(connection: Connection, method: string, message: object): Promise<string> {
    return this.callService(connection, `holdfast.drive.v1.DriveService/${method}`, message);
  }

  /** `method` begins with the full name of the service. */
  async callService(connection: Connection, method: string, message: object): Promise<string> {
    const headers = `${this.#authorization}Content-Type: application/json\r\n`;
    const body = [Buffer.from(JSON.stringify(message))];
    return (
      await connection.send({ method: "POST", target: `/${method}`, headers, body, isBodyKept: true })
    ).body.toString();
  }

  async idOf(connection: Connection, path: string): Promise<string> {
    return (JSON.parse(await this.call(connection, "GetEntry", { path })) as { entry: { entryId: string } }).entry
      .entryId;
  }

  /** Creates or replaces a file, and returns its id. */
  async upload(connection: Connection, parentId: string, name: string, body: readonly Uint8Array[]): Promise<string> {
    const target = `/api/v1/files?parent=${parentId}&name=${name}&conflict=replace`;
    const response = await connection.send({
      method: "PUT",
      target,
      headers: this.#authorization,
      body,
      isBodyKept: true,
    });
    return (JSON.parse(response.body.toString()) as { entryId: string }).entryId;
  }

  async get(connection: Connection, entryId: string, what: "content" | "text"): Promise<Buffer> {
    const target = `/api/v1/files/${entryId}/${what}`;
    return (await connection.send({ method: "GET", target, headers: this.#authorization, isBodyKept: true })).body;
  }
}
