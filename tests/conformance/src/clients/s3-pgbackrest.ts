/** pgBackRest backs up a real PostgreSQL with an editor's key, in a team folder with a quota. It requires HTTPS. */
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { Role } from "@holdfast/proto/model/v1/model";
import { signInAsNewUser } from "@holdfast/tests-harness";
import { expect } from "vitest";
import type { Client, Workplace } from "./client.ts";
import { pythonBin, shell } from "./s3-workplace.ts";

const quotaBytes = 20_000_000n;

/** Runs shell commands as the user "postgres", because PostgreSQL refuses to run as root. */
function asPostgres(workplace: Workplace, ...lines: readonly string[]): Promise<string> {
  const script = ["PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1):$PATH", ...lines].join("\n");
  return workplace.run("runuser", ["-u", "postgres", "--", "bash", "--norc", "-euc", script], { timeoutMs: 240_000 });
}

/** Creates the team folder, which the workplace's account manages, and starts a database that archives its log there. */
async function setUp(workplace: Workplace) {
  const { api, drive, folder, environment } = workplace;
  const member = await signInAsNewUser(drive.admin);
  const team = { requestId: randomUUID(), name: "databases", managerName: api.email, quotaBytes };
  const { entryId } = await drive.admin.teams.createTeamFolder(team);
  await api.share.setShares({ entryId, granteeNames: [member.email], role: Role.EDITOR });
  const key = await member.devices.createS3Key({ name: "pgBackRest", folderId: entryId });
  const { hostname, port, origin } = new URL(drive.s3Endpoint ?? "");
  const certificateFile = await workplace.write("drive.crt", await readFile(drive.certificateFile ?? ""));
  const configuration = `[global]
repo1-type=s3
repo1-path=/repo
repo1-s3-bucket=databases
repo1-s3-endpoint=${hostname}
repo1-storage-port=${port}
repo1-storage-verify-tls=n
repo1-s3-uri-style=path
repo1-s3-region=us-east-1
repo1-s3-key=${key.accessKeyId}
repo1-s3-key-secret=${key.secretAccessKey}
repo1-retention-full=1
process-max=2
start-fast=y
log-level-file=off
lock-path=${folder}/lock
spool-path=${folder}/spool
[main]
pg1-path=${folder}/db
pg1-socket-path=${folder}
`;
  Object.assign(environment, {
    PGBACKREST_CONFIG: await workplace.write("pgbackrest.conf", configuration),
    PGBACKREST_STANZA: "main",
    PGHOST: folder,
    PGDATA: `${folder}/db`,
    AWS_DEFAULT_REGION: "us-east-1",
    AWS_ENDPOINT_URL: origin,
    AWS_ACCESS_KEY_ID: key.accessKeyId,
    AWS_SECRET_ACCESS_KEY: key.secretAccessKey,
    AWS_CA_BUNDLE: certificateFile,
  });
  const settings = `listen_addresses=''\nunix_socket_directories='${folder}'\narchive_mode=on\narchive_command='pgbackrest archive-push %p'\n`;
  await workplace.write("settings.conf", settings);
  await shell(workplace, "chown -R postgres .");
  workplace.atEnd(() => asPostgres(workplace, "if pg_ctl status; then pg_ctl stop -m immediate; fi"));
  await asPostgres(
    workplace,
    "initdb --no-sync",
    "cat settings.conf >>db/postgresql.conf",
    "pg_ctl start -l log",
    // Without the template databases, a backup has about 370 files instead of 970.
    "psql -c 'update pg_database set datistemplate = false' -c 'drop database template0' -c 'drop database template1'",
    "pgbackrest stanza-create",
  );
  return entryId;
}

/** Makes the stored files count as old, and makes a full backup, which expires the previous one. */
async function replaceBackup(workplace: Workplace): Promise<void> {
  const base = "s3://databases/repo/backup/";
  const options = "--recursive --exclude '*' --include '*/base/*' --metadata-directive REPLACE --metadata mtime=1000";
  await shell(workplace, `${pythonBin}/aws s3 cp ${base} ${base} ${options}`);
  await asPostgres(workplace, "psql -c 'insert into runs default values'", "pgbackrest backup --type=full");
}

/** Returns the bytes that count towards the team folder's quota, although S3 does not list them. */
async function unlistedBytes({ api, drive }: Workplace, entryId: bigint): Promise<bigint> {
  const { teamFolders } = await drive.admin.teams.listAllTeamFolders({});
  const { entry } = await api.drive.getEntry({ entryId });
  return (teamFolders.find(({ name }) => name === "databases")?.usedBytes ?? 0n) - (entry?.treeBytes ?? 0n);
}

export const pgBackRest: Client = {
  name: "pgBackRest",
  needs: ["/usr/bin/pgbackrest", "/usr/lib/postgresql", `${pythonBin}/aws`],
  needsRoot: true,
  versionCommand: ["/usr/bin/pgbackrest", "version"],
  checks: {
    async "backup, expiry and restore in application data"(workplace) {
      const { api } = workplace;
      const entryId = await setUp(workplace);
      const warnings = async () => (await api.warnings.listWarnings({})).warnings;
      await api.devices.setAppData({ entryId, isOn: true });
      await asPostgres(workplace, "psql -c 'create table runs ()'", "pgbackrest backup --type=full");
      await replaceBackup(workplace);
      await asPostgres(workplace, "pg_ctl stop", "rm -r db", "pgbackrest restore", "pg_ctl start -l log");
      const query = (text: string) => asPostgres(workplace, `psql -Atc '${text}'`);
      await expect.poll(() => query("select pg_is_in_recovery()"), { timeout: 30_000, interval: 500 }).toBe("f\n");
      expect(await query("select count(*) from runs")).toBe("1\n");
      expect((await api.drive.listTrash({ teamFolderId: entryId })).entries).toEqual([]);
      await expect.poll(() => unlistedBytes(workplace, entryId), { timeout: 30_000 }).toBe(0n);
      expect([await warnings(), (await api.drive.search({ text: "postgresql" })).entries]).toEqual([[], []]);

      // Without the setting, the same expiry raises a warning.
      await api.devices.setAppData({ entryId, isOn: false });
      await replaceBackup(workplace);
      await expect
        .poll(warnings, { timeout: 30_000 })
        .toMatchObject([{ appFolderPath: "/Team folders/databases/repo" }]);
    },
  },
};
