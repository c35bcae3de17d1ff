import { assert, ByteReader, ByteWriter, compile, inlineContentBytesMax } from "@holdfast/base";

/** Encodes one field of a stored record. */
export interface Field<T> {
  readonly write: (value: T, writer: ByteWriter) => void;
  readonly read: (reader: ByteReader) => T;
  /** The value when an older, shorter record lacks the field. */
  readonly absent: T;
  /** See `later`. */
  readonly isLater?: boolean;
}

/** Encodes the value of a table's rows. */
export interface ValueCodec<V> {
  readonly encode: (value: V) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => V;
}

const noBytes = new Uint8Array(0);

/** A safe integer >= 0. */
export const uint: Field<number> = {
  write: (value, writer) => writer.varint(value),
  read: (reader) => reader.varint(),
  absent: 0,
};

/** An optional integer: stored as value + 1, or 0 if undefined. */
export const optionalUint: Field<number | undefined> = {
  write: (value, writer) => writer.varint(value === undefined ? 0 : value + 1),
  read: (reader) => {
    const stored = reader.varint();
    return stored === 0 ? undefined : stored - 1;
  },
  absent: undefined,
};

/** A well-formed text. */
export const text: Field<string> = {
  write: (value, writer) => writer.text(value),
  read: (reader) => reader.text(),
  absent: "",
};

/** A text that is undefined instead of empty. */
export const optionalText: Field<string | undefined> = {
  write: (value, writer) => writer.text(value ?? ""),
  read: (reader) => reader.text() || undefined,
  absent: undefined,
};

/** Any bytes. */
export const blob: Field<Uint8Array> = {
  write: (value, writer) => {
    writer.sized(value);
  },
  read: (reader) => reader.copy(reader.varint()),
  absent: noBytes,
};

/** A `blob` with the bytes of a file. Those of a staged file share the row's memory: most readers never look at them. */
export const contentBlob: Field<Uint8Array> = {
  ...blob,
  read: (reader) => {
    const length = reader.varint();
    return length > inlineContentBytesMax ? reader.bytes(length) : reader.copy(length);
  },
};

/** Bytes that are undefined instead of empty. */
export const optionalBlob: Field<Uint8Array | undefined> = {
  write: (value, writer) => blob.write(value ?? noBytes, writer),
  read: (reader) => {
    const length = reader.varint();
    return length === 0 ? undefined : reader.copy(length);
  },
  absent: undefined,
};

/** A boolean. */
export const flag: Field<boolean> = {
  write: (value, writer) => writer.byte(value ? 1 : 0),
  read: (reader) => reader.byte() === 1,
  absent: false,
};

/** True, or undefined instead of false. */
export const optionalFlag: Field<boolean | undefined> = {
  write: (value, writer) => flag.write(value === true, writer),
  read: (reader) => flag.read(reader) || undefined,
  absent: undefined,
};

/**
 * A field that was added in a later version. Trailing fields without a value are not written, so old and new versions
 * write the same bytes for the same events. Masters compare these bytes.
 */
export function later<T extends number | string | boolean | readonly number[] | Uint8Array | undefined>(
  field: Field<T>,
): Field<T> {
  return { ...field, isLater: true };
}

/** A list of values. */
export function listOf<T>(item: Field<T>): Field<readonly T[]> {
  return {
    write: (values, writer) => {
      writer.varint(values.length);
      for (const value of values) item.write(value, writer);
    },
    read: (reader) => {
      const count = reader.varint();
      const values: T[] = [];
      for (let index = 0; index < count && !reader.isFailed; index++) values.push(item.read(reader));
      return values;
    },
    absent: [],
  };
}

/** A list of ids that is undefined instead of empty. */
export const optionalIds: Field<readonly number[] | undefined> = {
  write: (ids, writer) => idList.write(ids ?? [], writer),
  read: (reader) => {
    const ids = idList.read(reader);
    return ids.length === 0 ? undefined : ids;
  },
  absent: undefined,
};

const idList = listOf(uint);

// One buffer for all records.
const recordWriter = new ByteWriter(4096);

type FieldsOf<V> = { readonly [K in keyof V]: Field<V[K]> };

/**
 * Encodes a record as its field values in the listed order, without names. New fields may only be added at the end;
 * older, shorter records are read with the default of `absent`. Deterministic: equal values give equal bytes.
 */
export function record<V extends object>(fields: FieldsOf<V>): ValueCodec<V> {
  let compiled: CompiledRecord<V> | undefined;
  return {
    encode: (value) => {
      recordWriter.restart();
      (compiled ??= compileRecord(fields)).write(value, recordWriter);
      return recordWriter.take();
    },
    decode: (bytes) => {
      const reader = new ByteReader(bytes);
      const value = (compiled ??= compileRecord(fields)).read(reader);
      assert(!reader.isFailed, "a stored record is as long as its fields say");
      return value;
    },
  };
}

type CompiledRecord<V> = Pick<Field<V>, "read" | "write">;

/** Gives each kind of record code of its own. A loop over the fields, shared by all kinds, is several times slower. */
function compileRecord<V extends object>(fields: FieldsOf<V>): CompiledRecord<V> {
  const names = Object.keys(fields) as (keyof V & string)[];
  const reads = names.map(
    (name) => `${name}: reader.remaining > 0 ? fields.${name}.read(reader) : fields.${name}.absent`,
  );
  const writes = names.map((name, position) => {
    const rest = names.slice(position);
    const write = `fields.${name}.write(value.${name}, writer);`;
    if (!rest.every((one) => fields[one].isLater === true)) return write;
    return `if (${rest.map((one) => `value.${one} === fields.${one}.absent`).join(" && ")}) return; ${write}`;
  });
  return compileFields(fields, reads, writes);
}

function compileFields<V>(fields: FieldsOf<V>, reads: readonly string[], writes: readonly string[]): CompiledRecord<V> {
  const source = `{ read: (reader) => ({ ${reads.join(", ")} }), write(value, writer) { ${writes.join(" ")} } }`;
  return compile(source, { fields }) as CompiledRecord<V>;
}

/** A record inside a record. Unlike the outer one it can't get new fields. */
export function nested<V extends object>(fields: FieldsOf<V>): Field<V> {
  const names = Object.keys(fields) as (keyof V & string)[];
  const absent: Partial<V> = {};
  for (const name of names) absent[name] = fields[name].absent;
  const reads = names.map((name) => `${name}: fields.${name}.read(reader)`);
  const writes = names.map((name) => `fields.${name}.write(value.${name}, writer);`);
  return { ...compileFields(fields, reads, writes), absent: absent as V };
}

/**
 * A codec that remembers the decoded value of a byte array as long as the array exists. For a few rows that are read
 * all the time: the store's cache returns the same array until the row changes. Readers must not modify the value.
 */
export function remembered<V extends object>(codec: ValueCodec<V>): ValueCodec<V> {
  const known = new WeakMap<Uint8Array, V>();
  return {
    encode: codec.encode,
    decode: (bytes) => {
      const before = known.get(bytes);
      if (before !== undefined) return before;
      const value = codec.decode(bytes);
      known.set(bytes, value);
      return value;
    },
  };
}

/** The bytes themselves. */
export const rawBytes: ValueCodec<Uint8Array> = { encode: (value) => value, decode: (bytes) => bytes };
