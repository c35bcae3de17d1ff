/** The region to suggest to users. S3 clients require a region, and Holdfast accepts any. */
export const s3Region = "us-east-1";
