export { decodeText, detectEncoding, isCertainlyBinary } from "./detect.ts";
export { encodeText } from "./encode.ts";
export { createDecoder, encodingNames, encodings, type Encoding } from "./encodings.ts";
