import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { sizeDelimitedEncode } from "@bufbuild/protobuf/wire";
import { dataFormat, HoldfastError } from "@holdfast/base";
import {
  BackupRecordSchema,
  BackupResponseSchema,
  BackupService,
  type BackupHeader,
} from "@holdfast/proto/master/v1/backup";
import type { SnapshotSupport, StateSnapshot } from "@holdfast/raft";
import { serve, type ServedService } from "@holdfast/rpc";
import type { Clock } from "@holdfast/runtime";
import type { ReadGate } from "../application/read-gate.ts";

export interface BackupPorts {
  /** The settings and keys that a backup needs besides the tables. */
  readonly cluster: Omit<
    BackupHeader,
    "$typeName" | "$unknown" | "format" | "index" | "madeAtMs" | "masterAddresses" | "replication" | "backupRecipient"
  >;
  /** Encrypts a backup with the recipient's public key. Throws `invalidArgument` if `recipient` is not a public key. */
  readonly encrypt: (recipient: string, content: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>;
}

export interface BackupSources {
  readonly backup: BackupPorts | undefined;
  readonly snapshots: SnapshotSupport | undefined;
  readonly gate: ReadGate;
  readonly members: () => readonly { readonly id: number; readonly address: string }[];
  readonly clock: Clock;
}

/** Creates the service that streams backups to administrators. */
export function createBackupService(sources: BackupSources): ServedService {
  return serve(BackupService, {
    async *backup({ recipient }, { signal }) {
      for await (const data of streamBackup(sources, recipient, signal)) yield create(BackupResponseSchema, { data });
    },
  });
}

/**
 * Streams a backup. The master encrypts the backup itself, so that the cluster's keys never travel unencrypted through
 * a gateway or over plain HTTP. If `withoutRows` is given, the backup consists only of a header, which includes the
 * fields of `withoutRows`. Throws `precondition`, or any error from `ReadGate.pass` or `BackupPorts.encrypt`.
 */
export async function* streamBackup(
  sources: BackupSources,
  recipient: string,
  signal: AbortSignal,
  withoutRows?: HeaderWithoutRows,
): AsyncGenerator<Uint8Array> {
  await using opened = await openBackup(sources, signal, withoutRows);
  yield* opened.encrypt(recipient, opened.content);
}

type HeaderWithoutRows = Pick<BackupHeader, "replication" | "backupRecipient">;

/** The state of one moment, which is kept until the object is disposed. */
interface OpenedBackup extends AsyncDisposable, Pick<BackupPorts, "encrypt"> {
  /** The unencrypted stream of `BackupRecord`s. */
  readonly content: AsyncIterable<Uint8Array>;
  /** Undefined for a backup without rows. */
  readonly snapshot: StateSnapshot | undefined;
}

/** Opens a backup that contains every acknowledged change. Throws `precondition`, or any error from `ReadGate.pass`. */
export async function openBackup(
  { backup, snapshots, gate, members, clock }: BackupSources,
  signal: AbortSignal,
  withoutRows?: HeaderWithoutRows,
): Promise<OpenedBackup> {
  if (backup === undefined || snapshots === undefined)
    throw new HoldfastError("precondition", "This cluster keeps its data in memory, so it cannot be backed up.");
  await gate.pass({ atLeastIndex: 0, signal });
  const masterAddresses = Object.fromEntries(members().map(({ id, address }) => [id, address]));
  const snapshot = withoutRows === undefined ? await snapshots.open() : undefined;
  return {
    content: contentOf(snapshot, { ...backup.cluster, masterAddresses, ...withoutRows }, clock.wallMs()),
    snapshot,
    encrypt: backup.encrypt,
    [Symbol.asyncDispose]: async () => snapshot?.close(),
  };
}

async function* contentOf(
  snapshot: StateSnapshot | undefined,
  cluster: BackupPorts["cluster"] & Pick<BackupHeader, "masterAddresses">,
  nowMs: number,
): AsyncGenerator<Uint8Array> {
  const header = {
    ...cluster,
    format: dataFormat,
    index: BigInt(snapshot?.index ?? 0),
    madeAtMs: BigInt(Math.floor(nowMs)),
  };
  yield encoded({ record: { case: "header", value: header } });
  for await (const { data } of snapshot?.pieces(new Uint8Array()) ?? [])
    yield encoded({ record: { case: "rows", value: data } });
}

function encoded(record: MessageInitShape<typeof BackupRecordSchema>): Uint8Array {
  return sizeDelimitedEncode(BackupRecordSchema, create(BackupRecordSchema, record));
}
