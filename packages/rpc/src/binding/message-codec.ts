import { fromBinary, toBinary, type DescMessage, type MessageShape } from "@bufbuild/protobuf";
import { errorMessageOf, HoldfastError, plainBytes } from "@holdfast/base";
import { encodeBulk, moveHoldToData } from "./bulk-field.ts";
import { messageBytesMax, sizeOf, type Codec, type EncodedMessage } from "./call.ts";

/**
 * Encodes a message. Throws `tooLarge` if it is too large, or `invalidArgument` if a field's value does not fit its
 * type.
 */
export function encodeMessage<D extends DescMessage>(schema: D, message: MessageShape<D>): EncodedMessage {
  const encoded: EncodedMessage = encodeBulk(schema, message) ?? [toBytes(schema, message)];
  if (sizeOf(encoded) > messageBytesMax) {
    throw new HoldfastError(
      "tooLarge",
      `A ${schema.name} of ${sizeOf(encoded)} bytes exceeds the limit of ${messageBytesMax} bytes. Send less data in each message.`,
    );
  }
  return encoded;
}

/** Decodes a message. Throws `invalidArgument` if the bytes are malformed. */
export function decodeMessage<D extends DescMessage>(schema: D, bytes: Uint8Array): MessageShape<D> {
  try {
    // Decoded `bytes` fields share the input's memory and have the same class. The input is converted to a plain
    // `Uint8Array` so that those fields are not Buffers.
    const message = fromBinary(schema, plainBytes(bytes));
    moveHoldToData(schema, message, bytes);
    return message;
  } catch (cause) {
    throw new HoldfastError("invalidArgument", `The received data is not a valid ${schema.name}.`, { cause });
  }
}

function toBytes<D extends DescMessage>(schema: D, message: MessageShape<D>): Uint8Array {
  try {
    return toBinary(schema, message);
  } catch (cause) {
    throw new HoldfastError("invalidArgument", `A ${schema.name} cannot be encoded: ${errorMessageOf(cause)}`, {
      cause,
    });
  }
}

/** Protobuf's binary format, for every transport between processes. */
export const wireCodec: Codec<EncodedMessage, Uint8Array> = { encode: encodeMessage, decode: decodeMessage };
