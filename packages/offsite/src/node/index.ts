export { openIndexCache } from "./index-cache.ts";
export { createNodePorts, openTarget } from "./open-target.ts";
export { resolveS3Access, type S3Access, type S3AccessOptions } from "./s3-access.ts";
