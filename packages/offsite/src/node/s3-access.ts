import { readFile } from "node:fs/promises";
import { errorMessageOf, HoldfastError } from "@holdfast/base";

/** How to reach a bucket. An empty string means that a value is not set. */
export interface S3Access {
  /** The server's URL, such as "https://s3.example.org:9000". The default is Amazon S3. */
  readonly endpoint: string;
  /** The default is us-east-1. If the server names another region, that one is used. */
  readonly region: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
  /** The PEM certificates of a private certificate authority, which are trusted instead of the public ones. */
  readonly authorityPem: string;
}

/** The values that a user has given explicitly. `authorityFile` is the path of a PEM file. */
export type S3AccessOptions = {
  readonly [Name in Exclude<keyof S3Access, "authorityPem"> | "authorityFile"]?: string | undefined;
};

/**
 * Completes explicit options from the standard variables AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL, AWS_REGION or
 * AWS_DEFAULT_REGION, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN and AWS_CA_BUNDLE. Throws
 * `invalidArgument` if the credentials are missing or the authority's file cannot be read.
 */
export async function resolveS3Access(
  options: S3AccessOptions,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<S3Access> {
  const first = (option: string | undefined, ...variables: readonly string[]): string =>
    [option, ...variables.map((name) => environment[name])].find((value) => (value ?? "") !== "") ?? "";
  const accessKeyId = first(options.accessKeyId, "AWS_ACCESS_KEY_ID");
  const secretAccessKey = first(options.secretAccessKey, "AWS_SECRET_ACCESS_KEY");
  if (accessKeyId === "" || secretAccessKey === "")
    throw new HoldfastError(
      "invalidArgument",
      "An S3 location requires credentials. Set the environment variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.",
    );
  // A session token is valid only together with the access key that it was issued for.
  const tokenVariables = accessKeyId === environment["AWS_ACCESS_KEY_ID"] ? ["AWS_SESSION_TOKEN"] : [];
  return {
    endpoint: first(options.endpoint, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"),
    region: first(options.region, "AWS_REGION", "AWS_DEFAULT_REGION"),
    accessKeyId,
    secretAccessKey,
    sessionToken: first(options.sessionToken, ...tokenVariables),
    authorityPem: await readAuthority(first(options.authorityFile, "AWS_CA_BUNDLE")),
  };
}

async function readAuthority(file: string): Promise<string> {
  try {
    return file === "" ? "" : await readFile(file, "utf8");
  } catch (cause) {
    const message = `The certificate authority's file cannot be read (${errorMessageOf(cause)}). Check its path.`;
    throw new HoldfastError("invalidArgument", message, { cause });
  }
}
