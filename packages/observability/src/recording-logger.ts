import { createLogger, type LogFields, type Logger, type LogLevel } from "./logger.ts";

export interface LogRecord {
  readonly level: LogLevel;
  readonly event: string;
  readonly fields: LogFields;
}

export interface RecordingLogger extends Logger {
  readonly records: readonly LogRecord[];
}

/** Keeps the last `recordsMax` lines in memory (default 10,000), for tests and the simulator. */
export function createRecordingLogger(recordsMax = 10_000): RecordingLogger {
  const records: LogRecord[] = [];
  const logger = createLogger((level, event, boundFields, fields) => {
    records.push({ level, event, fields: { ...boundFields, ...fields } });
    if (records.length > recordsMax) records.shift();
  });
  return { ...logger, records };
}
