import { defineCommand } from "../../command.ts";
import { anyText, localEntry, oneOf, wholeNumber } from "../../values.ts";
import { importOptions } from "./report.ts";

export const importS3 = defineCommand({
  name: "import s3",
  summary: "copy buckets from MinIO, Amazon S3 or another S3 server",
  details:
    "The import keeps versions, delete markers, tags, metadata, times, retentions and legal holds, and verifies what it copies. It never changes the source, and keeps what you have changed in Holdfast. Run it again to resume or to catch up. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY to the source's key, or use --credentials-file. See /help/how-to/migrate-from-minio in the web app.",
  arguments: {
    source: {
      value: anyText("SOURCE"),
      isRepeated: true,
      isOptional: true,
      help: "BUCKET or BUCKET/PREFIX (default: all buckets)",
    },
  },
  options: {
    endpoint: { value: anyText("URL"), help: "the source server (default: AWS_ENDPOINT_URL, or Amazon S3)" },
    region: { value: anyText("REGION"), help: "the source's region (default: AWS_REGION, or the one that it names)" },
    addressing: {
      value: oneOf("path", "virtual"),
      help: "whether URLs have the bucket in the path or in the host name (default: path, except for Amazon S3)",
    },
    credentialsFile: {
      value: localEntry,
      help: "a file that sets the AWS_ variables, an AWS credentials file, or - for standard input",
    },
    caFile: { value: localEntry, help: "the certificate of the source's private authority (default: AWS_CA_BUNDLE)" },
    to: { value: anyText("BUCKET"), help: "the name of the bucket in Holdfast (default: the same name)" },
    keys: {
      value: localEntry,
      help: "a file with one key per line, to copy or verify even if the source does not list them",
    },
    overwrite: { help: "apply the source's changes even to objects and settings that were changed in Holdfast" },
    newOnly: { help: "do not check imported versions for changed tags and locks, which takes one request each" },
    skipFailedVersions: { help: "import the later versions of a key even if an earlier one fails" },
    concurrency: {
      value: wholeNumber(256),
      default: "16",
      help: "the number of concurrent requests for small objects",
    },
    ...importOptions,
  },
  needsBulkOptions: true,
  examples: [
    "holdfast import s3 --endpoint http://minio.example.org:9000 --dry-run",
    "holdfast import s3 photos backups/2026/ --endpoint https://s3.example.org",
    "holdfast import s3 company-logs --to logs --credentials-file aws.env",
    "holdfast import s3 photos --keys keys.txt",
  ],
  async run(given, context) {
    // The module is imported on demand, so that other commands start faster.
    const { importBuckets } = await import("./s3/import-buckets.ts");
    await importBuckets(given, context);
  },
});
