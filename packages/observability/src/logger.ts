/** The fields of a log line. They must not contain secrets. */
export type LogFields = Readonly<Record<string, string | number | boolean | undefined>>;

/**
 * The port for structured logging. `event` is a constant name, such as "raft.term_advanced", and variable data belongs
 * in the fields. Use `error` only if an administrator must act.
 */
export interface Logger {
  debug(event: string, fields?: LogFields): void;
  info(event: string, fields?: LogFields): void;
  warn(event: string, fields?: LogFields): void;
  error(event: string, fields?: LogFields): void;
  /** Returns a logger that adds these fields to every line. */
  child(fields: LogFields): Logger;
}

export type LogLevel = "debug" | "info" | "warn" | "error";

/** Creates a logger that passes every line to `write`, together with the fields that `child` calls have added. */
export function createLogger(
  write: (level: LogLevel, event: string, boundFields: LogFields, fields: LogFields | undefined) => void,
  boundFields: LogFields = {},
): Logger {
  return {
    debug: (event, fields) => write("debug", event, boundFields, fields),
    info: (event, fields) => write("info", event, boundFields, fields),
    warn: (event, fields) => write("warn", event, boundFields, fields),
    error: (event, fields) => write("error", event, boundFields, fields),
    child: (fields) => createLogger(write, { ...boundFields, ...fields }),
  };
}

/** A logger that discards everything. */
export const silentLogger = createLogger(() => undefined);
