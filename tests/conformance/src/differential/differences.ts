import { completionOf, deletionOf, enableVersioning, type Request } from "./requests.ts";

/** An intended difference. The first three fields are a row of the table in docs/reference/minio-compatibility.md. */
interface Difference {
  readonly request: string;
  readonly holdfast: string;
  readonly minio: string;
  /** Matches the mismatches that it explains, which have the form "NUMBER LINE HEADERS ASPECT: HOLDFAST vs MINIO". */
  readonly pattern: RegExp;
  /** Requests that show the difference in a new bucket. */
  readonly example: readonly Request[];
}

const put = (path: string, body = "x"): Request => [`PUT ${path}`, { "content-type": "text/plain" }, body];
const copy = (source: string, path: string, more = {}): Request => [
  `PUT ${path}`,
  { "x-amz-copy-source": `{bucket}${source}`, ...more },
];
const unmet = { "x-amz-copy-source-if-match": "other" };

/** Every intended difference between Holdfast and MinIO. Any other mismatch fails the differential test. */
export const differences: readonly Difference[] = [
  {
    request: "Any request that fails",
    holdfast: "The error has [Amazon's additional fields](s3-api.md#errors).",
    minio: "Most of them are missing.",
    pattern:
      / Error\.(Argument\w+|\w+Digest|Condition|ETag|Method|MinSizeAllowed|PartNumber|ProposedSize|ResourceType|StorageClassRequested|UploadId|VersionId): \S+ vs none$/,
    example: [["GET ?max-keys=x"]],
  },
  {
    request: "A range outside the object",
    holdfast: "`RangeRequested` repeats the header.",
    minio: "It has only the numbers.",
    pattern: / Error\.RangeRequested: bytes=(\d+-\d*) vs \1(-1)?$/,
    example: [put("/a"), ["GET /a", { range: "bytes=2-5" }]],
  },
  {
    request: "The last bytes of an empty object",
    holdfast: "`416 InvalidRange`",
    minio: "`206`",
    pattern: /"bytes=-\d+"\} outcome: 416( InvalidRange)? vs 206$/,
    example: [put("/a", ""), ["GET /a", { range: "bytes=-3" }]],
  },
  {
    request: "A part that the object does not have",
    holdfast: "`400 InvalidPart`",
    minio: "`416 InvalidPartNumber`",
    pattern: / outcome: 400 InvalidPart vs 416 InvalidPartNumber$/,
    example: [put("/a"), ["GET /a?partNumber=2"]],
  },
  {
    request: "An upload to `a` while `a/b` exists",
    holdfast: "`409 ExistingObjectIsDirectory`",
    minio: "`200`",
    pattern: /^1 PUT \/folder .* outcome: 409 ExistingObjectIsDirectory vs 200$/,
    example: [put("/folder/b"), put("/folder")],
  },
  {
    request: "A refused [extension](#extensions)",
    holdfast: "`501 NotImplemented`",
    minio: "The request succeeds.",
    pattern: /"x-minio-.* outcome: 501 NotImplemented vs 20\d$/,
    example: [put("/a"), ["DELETE /a", { "x-minio-force-delete": "true" }]],
  },
  {
    request: "A copy of a multipart object",
    holdfast: "The copy keeps the ETag.",
    minio: "The ETag becomes an MD5.",
    pattern: /copy-source.* (ETag|etag|s3:ObjectCreated:Copy \S+): (.*)[\da-f]{32}-1(.*) vs \2[\da-f]{32}\3$/,
    example: [
      ["POST /a?uploads", { "content-type": "text/plain" }],
      ["PUT /a?uploadId={0}&partNumber=1", {}, "x"],
      ["POST /a?uploadId={0}", {}, completionOf([1], "x")],
      copy("/a", "/b"),
    ],
  },
  {
    request: "A copy whose source fails a condition",
    holdfast: "The error's `Key` is the target.",
    minio: "It is the source.",
    pattern: /copy-source-if-match.* Error\.Key: /,
    example: [put("/a"), copy("/a", "/b", unmet)],
  },
  {
    request: "A copy onto itself that changes nothing, if the object is missing or fails a condition",
    holdfast: "`400 InvalidRequest`",
    minio: "`404` or `412`",
    pattern: /PUT (\S+) \{"x-amz-copy-source":"\{bucket\}\1".* outcome: 400 InvalidRequest vs (404|412) /,
    example: [put("/a"), copy("/a", "/a", unmet)],
  },
  {
    request: "A copy of a delete marker",
    holdfast: "`400 InvalidRequest`",
    minio: "`405 MethodNotAllowed`",
    pattern: /copy-source.*versionId.* outcome: 400 InvalidRequest vs 405 MethodNotAllowed$/,
    example: [enableVersioning, put("/a"), ["DELETE /a"], copy("/a?versionId={2}", "/b")],
  },
  {
    request: "Deleting an object or a version",
    holdfast: "The event has the size and the ETag.",
    minio: "It has neither.",
    pattern: / s3:ObjectRemoved:Delete \S+: \(\d+ [\da-f-]+(.*) vs \(0\1$/,
    example: [put("/a"), ["DELETE /a"]],
  },
  {
    request: "Deleting a missing key or version",
    holdfast: "No event is sent.",
    minio: "The event is `NoOP` or `Delete`.",
    pattern: / s3:ObjectRemoved:(NoOP \S+|Delete missing): none vs /,
    example: [["DELETE /missing"], deletionOf(["/missing"])],
  },
  {
    request: "Deleting a missing key with versioning",
    holdfast: "A delete marker is added.",
    minio: "No delete marker is added.",
    pattern: /DELETE \/missing \{\} (x-amz-\S+|s3:ObjectRemoved:DeleteMarkerCreated missing): /,
    example: [enableVersioning, put("/missing"), ["DELETE /missing"], ["DELETE /missing"]],
  },
  {
    request: "Deleting a delete marker",
    holdfast: "The event is `Delete`.",
    minio: "The event is `DeleteMarkerCreated`.",
    pattern:
      /DELETE \S+versionId=(\S+) \{\} s3:ObjectRemoved:(Delete \S+: \(0 \1\) vs none|DeleteMarkerCreated \S+: none vs \(0 \1\))$/,
    example: [enableVersioning, put("/a"), ["DELETE /a"], ["DELETE /a?versionId={2}"]],
  },
  {
    request: "Listing a delete marker",
    holdfast: "It has no `Size`.",
    minio: "Its `Size` is 0.",
    pattern: / DeleteMarker\.Size: none vs [0,]+$/,
    example: [enableVersioning, put("/a"), ["DELETE /a"], ["GET ?versions"]],
  },
  {
    request: "Listing with a delimiter, if every object in a folder has been deleted with versioning",
    holdfast: "The folder is not listed.",
    minio: "The folder is still a common prefix.",
    pattern: / CommonPrefixes: none vs <Prefix>deleted\/<\/Prefix>$/,
    example: [enableVersioning, put("/deleted/a"), ["DELETE /deleted/a"], ["GET ?delimiter=%2F"]],
  },
  {
    request: "Reading the tags of the current version, or deleting a missing version",
    holdfast: "The response has `x-amz-version-id`.",
    minio: "The header is missing.",
    pattern: /(GET \S+\?tagging|DELETE \S+versionId=\S+) \{\} x-amz-version-id: \S+ vs none$/,
    example: [enableVersioning, put("/a"), ["GET /a?tagging"]],
  },
];
