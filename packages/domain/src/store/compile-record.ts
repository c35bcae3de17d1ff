/**
 * Generates a reader and a writer for each record type, because a generic loop over the fields is several times slower.
 */
import { compile, type ByteReader, type ByteWriter } from "@holdfast/base";

/** Encodes one field of a stored record. */
export interface Field<T> {
  readonly write: (value: T, writer: ByteWriter) => void;
  readonly read: (reader: ByteReader) => T;
  /** Returns what `read` would return after `write`, and throws if `write` would throw. */
  readonly normalise: (value: T) => T;
  /** The value to use if the field is missing, because the record was written before the field was added. */
  readonly absent: T;
  /** Whether the field was added in a later release; see `later` in `value-codec.ts`. */
  readonly isLater?: boolean;
}

/** The encoding of each property of a record, in stored order. */
export type FieldsOf<V> = { readonly [K in keyof V]: Field<V[K]> };

/** The generated reader and writer of a record. */
export type CompiledRecord<V> = Pick<Field<V>, "read" | "write" | "normalise">;

/**
 * Compiles the reader and writer of a row. The reader accepts a record that lacks its last fields. The writer omits the
 * last fields if they are marked with `later` and have their `absent` value.
 */
export function compileRecord<V extends object>(fields: FieldsOf<V>): CompiledRecord<V> {
  const names = Object.keys(fields) as (keyof V & string)[];
  const reads = names.map(
    (name) => `${name}: reader.remaining > 0 ? fields.${name}.read(reader) : fields.${name}.absent`,
  );
  const writes = names.map((name, position) => {
    const rest = names.slice(position);
    const write = `fields.${name}.write(value.${name}, writer);`;
    if (!rest.every((one) => fields[one].isLater === true)) return write;
    const isRestAbsent = rest.map((one) => `value.${one} === fields.${one}.absent`).join(" && ");
    return `if (${isRestAbsent}) return; ${write}`;
  });
  return compileFields(fields, reads, writes);
}

/** Compiles a nested record, which always contains all of its fields. */
export function compileNested<V extends object>(fields: FieldsOf<V>): CompiledRecord<V> {
  const names = Object.keys(fields);
  const reads = names.map((name) => `${name}: fields.${name}.read(reader)`);
  const writes = names.map((name) => `fields.${name}.write(value.${name}, writer);`);
  return compileFields(fields, reads, writes);
}

function compileFields<V>(fields: FieldsOf<V>, reads: readonly string[], writes: readonly string[]): CompiledRecord<V> {
  const normalised = Object.keys(fields).map((name) => `${name}: fields.${name}.normalise(value.${name})`);
  const source = `{
    read: (reader) => ({ ${reads.join(", ")} }),
    write(value, writer) { ${writes.join(" ")} },
    normalise: (value) => ({ ${normalised.join(", ")} }),
  }`;
  return compile(source, { fields }) as CompiledRecord<V>;
}
