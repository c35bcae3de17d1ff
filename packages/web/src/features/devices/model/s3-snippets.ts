import { s3Region } from "@holdfast/base";
import { t } from "../../../lib/i18n.ts";

/** The settings that an S3 client needs. See `holdfast.devices.v1.CreateS3KeyResponse`. */
export interface S3Login {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  /** The URL of the S3 API. It is empty if S3 is turned off. */
  readonly s3Endpoint: string;
}

export const s3OffMessage = t(
  "S3 is turned off on this server. An administrator can turn it on by starting Holdfast with --s3-port.",
);

/** Returns the environment variables that most S3 clients read, in the form NAME=value. */
export function s3Variables({ accessKeyId, secretAccessKey, s3Endpoint }: S3Login): readonly string[] {
  return [
    `AWS_ACCESS_KEY_ID=${accessKeyId}`,
    `AWS_SECRET_ACCESS_KEY=${secretAccessKey}`,
    `AWS_DEFAULT_REGION=${s3Region}`,
    ...(s3Endpoint === "" ? [] : [`AWS_ENDPOINT_URL=${s3Endpoint}`]),
  ];
}

/** The shell commands that configure each client and send its first request. */
export const s3Snippets = {
  aws: (login) => [...exportsOf(login), `aws --endpoint-url ${login.s3Endpoint} s3 ls`],
  rclone: ({ accessKeyId, secretAccessKey, s3Endpoint }) => [
    "rclone config create holdfast s3 provider=Other \\",
    `  endpoint=${s3Endpoint} \\`,
    `  access_key_id=${accessKeyId} \\`,
    `  secret_access_key=${secretAccessKey}`,
    "rclone lsd holdfast:",
  ],
  restic: (login) => [...exportsOf(login), `restic -r s3:${login.s3Endpoint}/backups init`],
} as const satisfies Record<string, (login: S3Login) => readonly string[]>;

/**
 * Returns shell commands that export the variables. The example commands also pass the endpoint explicitly, because
 * older clients ignore `AWS_ENDPOINT_URL` and would contact AWS.
 */
function exportsOf(login: S3Login): readonly string[] {
  return s3Variables(login).map((variable) => `export ${variable}`);
}
