import { createHmac, hash } from "node:crypto";
import { AwsV4Signer } from "aws4fetch";

/**
 * Signs requests like `AwsV4Signer`, but hashes on the calling thread. The library uses Web Crypto, whose calls to the
 * thread pool cost more than the rest of a small request.
 */
export class S3Signer extends AwsV4Signer {
  override async signature(): Promise<string> {
    const { cache, credentialString, datetime } = this;
    let key = cache.get(credentialString);
    if (key === undefined) {
      const derive = (from: Uint8Array, step: string): Uint8Array => createHmac("sha256", from).update(step).digest();
      key = Uint8Array.from(
        credentialString.split("/").reduce(derive, Buffer.from(`AWS4${this.secretAccessKey}`)),
      ).buffer;
      cache.set(credentialString, key);
    }
    const text = ["AWS4-HMAC-SHA256", datetime, credentialString, hash("sha256", await this.canonicalString())];
    return createHmac("sha256", new Uint8Array(key)).update(text.join("\n")).digest("hex");
  }
}
