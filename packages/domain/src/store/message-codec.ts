import { fromBinary, toBinary, type DescMessage, type MessageShape } from "@bufbuild/protobuf";
import { messageOf, plainOf, type PlainOf } from "@holdfast/proto/plain";
import { blob, type Field } from "./value-codec.ts";

/**
 * Encodes plain data as a protobuf message. It is slower than `nested`, so use it only for rows that rarely change.
 * Unlike a nested record, the message can gain fields later. `V` may require fields that the message leaves optional.
 */
export function message<D extends DescMessage, V extends PlainOf<MessageShape<D>> & object>(schema: D): Field<V> {
  const decode = (bytes: Uint8Array): V => plainOf(schema, fromBinary(schema, bytes)) as V;
  const encode = (value: V): Uint8Array => toBinary(schema, messageOf(schema, value));
  return {
    write: (value, writer) => blob.write(encode(value), writer),
    read: (reader) => decode(blob.read(reader)),
    normalise: (value) => decode(encode(value)),
    absent: decode(blob.absent),
  };
}
