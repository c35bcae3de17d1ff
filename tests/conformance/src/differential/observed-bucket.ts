/** Sends requests to one server, and describes the results without the ids and times that differ between servers. */
import { hash } from "node:crypto";
import type { S3Answer, S3Client } from "../../../../packages/gateway/src/testing/s3-client.ts";
import type { Request } from "./requests.ts";

/** The aspects of a result by name, such as "outcome", "etag" or "events". */
export type Observation = Record<string, string>;

export interface EventRecord {
  readonly eventName: string;
  readonly responseElements: Readonly<Record<string, string>>;
  readonly s3: {
    readonly bucket: { readonly name: string };
    readonly object: Partial<Record<"key" | "size" | "eTag" | "contentType" | "versionId", string>>;
  };
}

const comparedHeaders = /^(etag|content-range|cache-control|x-amz-(meta-.*|version-id|delete-marker|tagging-count))$/;
const comparedElements = `Key VersionId IsLatest ETag CommonPrefixes IsTruncated KeyCount PartNumber Code Value
  DeleteMarkerVersionId UserTags content-type cache-control X-Amz-Meta-Album-Id X-Amz-Meta-Note`.split(/\s+/);

export class ObservedBucket {
  /** The result of each request so far, and its `x-amz-request-id`. */
  readonly results: { readonly observation: Observation; readonly requestId: string }[] = [];
  readonly #client: S3Client;
  readonly #name: string;
  /** The placeholder for each of the server's version ids and upload ids. */
  readonly #placeholders = new Map<string, string>();

  constructor(client: S3Client, name: string) {
    this.#client = client;
    this.#name = name;
  }

  async send([line, template = {}, body = ""]: Request): Promise<Observation> {
    const [method = "", target = ""] = this.#filled(line).split(" ");
    const headers = Object.fromEntries(Object.entries(template).map(([name, value]) => [name, this.#filled(value)]));
    if (target === "?delete") headers["content-md5"] = hash("md5", body, "base64");
    const answer = await (method === "FORM"
      ? this.#client.postForm(this.#name, { key: decodeURIComponent(target.slice(1)), ...headers })
      : this.#client.send(method, `/${this.#name}${target}`, { headers, body }));
    const ids = [answer.headers["x-amz-version-id"] ?? [], answer.all("UploadId"), answer.all("DeleteMarkerVersionId")];
    for (const id of ids.flat())
      if (!this.#placeholders.has(id)) this.#placeholders.set(id, `{${this.results.length}}`);
    const observation = {
      outcome: answer.outcome,
      ...(answer.status < 400 ? this.#contentOf(answer) : this.#fieldsOf(answer)),
    };
    this.results.push({ observation, requestId: String(answer.headers["x-amz-request-id"]) });
    return observation;
  }

  /** Implements `History.etagAt`. */
  readonly etagAt = async (target: string): Promise<string | undefined> =>
    (await this.#client.send("HEAD", `/${this.#name}${this.#filled(target)}`)).headers.etag;

  /** Implements `History.hasKeys`. */
  readonly hasKeys = async (target: string): Promise<boolean> =>
    (await this.#client.send("GET", `/${this.#name}${target}`)).all("Key").length > 0;

  /** Describes the events of one request. Each event is an aspect of its own. */
  describeEvents(records: readonly EventRecord[]): Observation {
    const observation: Observation = {};
    for (const {
      eventName,
      s3: { object },
    } of records) {
      const { key, size = "0", eTag, contentType, versionId } = object;
      const details = [size, eTag, contentType, versionId && this.#shown(versionId)].filter((one) => one !== undefined);
      const aspect = `${eventName} ${key}`;
      observation[aspect] = `${observation[aspect] ?? ""}(${details.join(" ")})`;
    }
    return observation;
  }

  #contentOf(answer: S3Answer): Observation {
    if (answer.status === 304) return {};
    const observation: Observation = {};
    if (answer.headers["content-type"] === "application/xml") {
      for (const name of comparedElements)
        observation[name] = answer
          .all(name)
          .map((text) => (name.endsWith("Id") && !name.startsWith("X-") ? this.#shown(text) : unquoted(text)))
          .filter((text) => text !== "")
          .join();
      // The sizes of delete markers are an aspect of their own, so that they cannot hide a wrong size of an object.
      const sizesIn = (...names: string[]) =>
        names
          .flatMap((name) => answer.all(name))
          .join()
          .match(/(?<=<Size>)\d+/g)
          ?.join() ?? "";
      observation["Size"] = sizesIn("Contents", "Version", "Part");
      observation["DeleteMarker.Size"] = sizesIn("DeleteMarker");
    } else if (answer.bytes.length > 0)
      observation["body"] = `${answer.headers["content-type"]} ${hash("md5", answer.bytes)}`;
    for (const [name, value] of Object.entries(answer.headers))
      if (comparedHeaders.test(name))
        observation[name] = name === "x-amz-version-id" ? this.#shown(String(value)) : String(value);
    return observation;
  }

  #fieldsOf({ text }: S3Answer): Observation {
    const observation: Observation = {};
    for (const [, name = "", value = ""] of text.matchAll(/<([\w-]+)>([^<]+)<\/\1>/g))
      observation[`Error.${name}`] = ["Message", "RequestId", "HostId"].includes(name) ? "present" : unquoted(value);
    return observation;
  }

  #shown(id: string): string {
    return this.#placeholders.get(id) ?? id;
  }

  #filled(text: string): string {
    const idOf = (placeholder: string) =>
      [...this.#placeholders].find(([, one]) => one === placeholder)?.[0] ?? "unknown";
    return text.replace("{bucket}", this.#name).replace(/\{\d+\}/, idOf);
  }
}

function unquoted(text: string): string {
  return text.replaceAll(/&quot;|&#34;/g, "");
}
