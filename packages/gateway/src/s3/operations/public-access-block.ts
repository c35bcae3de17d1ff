/** Serves the four switches that prevent a bucket from being public, which Amazon calls Block Public Access. */
import type { XmlElement } from "../../http/xml-parser.ts";
import { S3Error } from "../errors.ts";
import type { S3Request } from "../request.ts";
import { field, malformedXml, readDocument, requireOnly, sendDocument, sendEmpty, textOf } from "../xml.ts";

const rootName = "PublicAccessBlockConfiguration";

/** Serves GetPublicAccessBlock. Errors: NoSuchPublicAccessBlockConfiguration. */
export async function getPublicAccessBlock({ address, files, response }: S3Request): Promise<void> {
  const { publicAccessBlock: block } = (await files.bucket(address.bucket).stat()).settings;
  if (block === undefined)
    throw new S3Error("NoSuchPublicAccessBlockConfiguration", "The bucket has no Block Public Access settings.");
  sendDocument(
    response,
    rootName,
    field("BlockPublicAcls", block.blockPublicAcls),
    field("IgnorePublicAcls", block.ignorePublicAcls),
    field("BlockPublicPolicy", block.blockPublicPolicy),
    field("RestrictPublicBuckets", block.restrictPublicBuckets),
  );
}

/** Serves PutPublicAccessBlock. A switch that the document omits is turned off. */
export async function putPublicAccessBlock(request: S3Request): Promise<void> {
  const root = await readDocument(request, rootName);
  const publicAccessBlock = {
    blockPublicAcls: isOn(root, "BlockPublicAcls"),
    ignorePublicAcls: isOn(root, "IgnorePublicAcls"),
    blockPublicPolicy: isOn(root, "BlockPublicPolicy"),
    restrictPublicBuckets: isOn(root, "RestrictPublicBuckets"),
  };
  requireOnly(root, ["BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets"]);
  await request.files.bucket(request.address.bucket).configure({ publicAccessBlock });
  sendEmpty(request.response, 200);
}

/** Serves DeletePublicAccessBlock. */
export async function deletePublicAccessBlock({ address, files, response }: S3Request): Promise<void> {
  await files.bucket(address.bucket).configure({ publicAccessBlock: undefined });
  sendEmpty(response, 204);
}

function isOn(root: XmlElement, name: string): boolean {
  const text = textOf(root, name)?.trim().toLowerCase() ?? "false";
  if (text === "true" || text === "false") return text === "true";
  throw malformedXml(`${name} must be true or false.`);
}
