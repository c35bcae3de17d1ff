import { HoldfastError, s3ReasonOf, type ErrorKind } from "@holdfast/base";
import { outsideError } from "../http/error-response.ts";

/** The HTTP status of each error code that Holdfast sends. Source: Amazon S3 API Reference, "Error responses". */
const statusByCode = {
  AccessControlListNotSupported: 400,
  AccessDenied: 403,
  AccessForbidden: 403,
  AuthorizationHeaderMalformed: 400,
  AuthorizationQueryParametersError: 400,
  BadDigest: 400,
  BadRequest: 400,
  BucketAlreadyExists: 409,
  BucketAlreadyOwnedByYou: 409,
  BucketNotEmpty: 409,
  EntityTooLarge: 400,
  EntityTooSmall: 400,
  ExistingObjectIsDirectory: 409,
  IncompleteBody: 400,
  InsufficientStorage: 507,
  InternalError: 500,
  InvalidAccessKeyId: 403,
  InvalidArgument: 400,
  InvalidBucketName: 400,
  InvalidBucketState: 409,
  InvalidDigest: 400,
  InvalidObjectState: 403,
  InvalidPart: 400,
  InvalidPartOrder: 400,
  InvalidPolicyDocument: 400,
  InvalidRange: 416,
  InvalidRequest: 400,
  InvalidRetentionPeriod: 400,
  InvalidStorageClass: 400,
  InvalidTag: 400,
  InvalidURI: 400,
  KeySpellingConflict: 409,
  KeyTooLongError: 400,
  MalformedPolicy: 400,
  MalformedTrailerError: 400,
  MalformedXML: 400,
  MaxMessageLengthExceeded: 400,
  MetadataConfigurationNotFound: 404,
  MetadataTableConfigurationNotFound: 404,
  MetadataTooLarge: 400,
  MethodNotAllowed: 405,
  NoSuchAnnotation: 404,
  NoSuchBucket: 404,
  NoSuchBucketPolicy: 404,
  NoSuchCORSConfiguration: 404,
  NoSuchConfiguration: 404,
  NoSuchKey: 404,
  NoSuchLifecycleConfiguration: 404,
  NoSuchObjectLockConfiguration: 404,
  NoSuchPublicAccessBlockConfiguration: 404,
  NoSuchTagSet: 404,
  NoSuchUpload: 404,
  NoSuchVersion: 404,
  NoSuchWebsiteConfiguration: 404,
  NotImplemented: 501,
  ObjectLockConfigurationNotFoundError: 404,
  ObjectParentIsFile: 409,
  OperationAborted: 409,
  OwnershipControlsNotFoundError: 404,
  PreconditionFailed: 412,
  QuotaExceeded: 403,
  ReplicationConfigurationNotFoundError: 404,
  RequestTimeTooSkewed: 403,
  ServerSideEncryptionConfigurationNotFoundError: 404,
  SignatureDoesNotMatch: 403,
  SlowDown: 503,
  UnresolvableGrantByEmailAddress: 400,
  XAmzContentSHA256Mismatch: 400,
} as const;

export type S3ErrorCode = keyof typeof statusByCode;

/** The XML elements that an error has in addition to its code and message. Undefined values are omitted. */
export type ErrorFields = Readonly<Record<string, string | number | bigint | undefined>>;

/** A refusal with one of S3's error codes. */
export class S3Error extends HoldfastError {
  readonly code: S3ErrorCode;
  readonly status: number;
  /** The fields that cannot be derived from the request. `sendS3Error` adds the others. */
  readonly fields: ErrorFields;
  /** Additional headers of the answer, such as `Content-Range`. */
  readonly headers: Readonly<Record<string, string>>;

  constructor(
    code: S3ErrorCode,
    message: string,
    fields: ErrorFields = {},
    headers: Readonly<Record<string, string>> = {},
  ) {
    super("invalidArgument", message);
    this.code = code;
    this.status = statusByCode[code];
    this.fields = fields;
    this.headers = headers;
  }
}

/**
 * The S3 error code for each kind of error. Temporary failures map to SlowDown, because every SDK retries that code.
 */
const codeByKind = {
  invalidArgument: "InvalidArgument",
  notFound: "NoSuchKey",
  nameTaken: "OperationAborted",
  wouldCycle: "InvalidRequest",
  versionConflict: "PreconditionFailed",
  notEmpty: "BucketNotEmpty",
  unauthenticated: "InvalidAccessKeyId",
  denied: "AccessDenied",
  quotaExceeded: "QuotaExceeded",
  noSpace: "InsufficientStorage",
  tooBusy: "SlowDown",
  notLeader: "SlowDown",
  unavailable: "SlowDown",
  deadline: "SlowDown",
  cancelled: "IncompleteBody",
  checksumMismatch: "XAmzContentSHA256Mismatch",
  dataLoss: "InternalError",
  wrongCluster: "InternalError",
  precondition: "InvalidRequest",
  tooLarge: "EntityTooLarge",
  diskFailed: "SlowDown",
  internal: "InternalError",
  passwordNeeded: "AccessDenied",
  locked: "OperationAborted",
} as const satisfies Record<ErrorKind, S3ErrorCode>;

/**
 * Headers that tell clients to wait for a second before retrying. Without `x-amz-retry-after`, which is in
 * milliseconds, AWS SDKs use up all their attempts within 0.1 s.
 */
const retryHeaders = { "x-amz-retry-after": "1000", "Retry-After": "1" };

/** Converts any thrown value to an S3 error. Unexpected errors become InternalError without details. */
export function s3ErrorOf(thrown: unknown): S3Error {
  if (thrown instanceof S3Error) return thrown;
  const { kind, reason, message } = outsideError(thrown);
  const code = s3ReasonOf(reason) ?? codeByKind[kind];
  return new S3Error(code, message, {}, code === "SlowDown" ? retryHeaders : {});
}

/** Returns the error for an S3 feature that Holdfast does not support. `feature` becomes the subject of the message. */
export function notImplemented(feature: string, fields?: ErrorFields): S3Error {
  return new S3Error("NotImplemented", `${feature} is not implemented. Nothing was changed.`, fields);
}

/** Returns the error for a header, query parameter or XML element with an invalid value. */
export function invalidArgument(name: string, value: string | undefined, message: string): S3Error {
  return new S3Error("InvalidArgument", message, { ArgumentName: name, ArgumentValue: value });
}
