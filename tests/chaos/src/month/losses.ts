import assert from "node:assert/strict";
import { cp, readdir, rename, rm } from "node:fs/promises";
import { signIn, testUser } from "@holdfast/tests-harness";
import type { Host } from "./host.ts";
import type { Site } from "./site.ts";
import type { Experience } from "./users.ts";

const remove = (site: Site, { name }: Host) =>
  site.admin("holdfast admin machine rm slip --force --yes", { slip: name });

export function cutPowerInTurn(site: Site): Promise<Experience> {
  return site.users.during(async () => {
    for (const host of site.servers) {
      await host.cutPower();
      await site.users.goOn();
      await site.untilProblem("machine_away");
      await site.restart(host);
      await site.untilAnyCanFail();
    }
  });
}

/** Simulates the loss of the first machine, which runs the gateway that the laptop is signed in to. */
export function loseOneMachine(site: Site): Promise<Experience> {
  const { cellar, laptop } = site.hosts;
  return site.users.during(async () => {
    await cellar.cutPower();
    await cellar.lose(/./);
    await site.users.goOn();
    assert.match((await laptop.run("holdfast whoami")).output, /is not responding\. Continuing with/);
    assert.match(await site.admin("holdfast admin fsck"), /No files have missing chunks/);
    assert.match(await site.admin("holdfast admin fsck --give-up"), /Nothing was deleted/);
    await remove(site, cellar);
    await site.join(cellar);
    await site.untilAnyCanFail();
  });
}

export async function loseTwoMachines(site: Site): Promise<undefined> {
  const { cellar, attic, slip } = site.hosts;
  await site.untilAnyCanFail();
  for (const host of [cellar, attic]) await host.cutPower();
  for (const host of [cellar, attic]) await host.lose(/./);
  await slip.server.stop();
  const survivor = (await readdir(slip.path("data"))).find((name) => name.startsWith("master-"));
  await slip.run(site.line("holdfast master recover --data data/master-1", { "master-1": `${survivor} --yes` }));
  await site.restart(slip, "--gateway yes", "Starting slip");
  await site.signInWhenPossible(slip);
  await site.untilProblem("machine_away");
  await site.checkFiles();
  for (const host of [cellar, attic]) await remove(site, host);
  for (const host of [cellar, attic]) await site.join(host);
  await site.untilAnyCanFail();
}

export async function loseAllMasters(site: Site): Promise<undefined> {
  const { attic, laptop } = site.hosts;
  await site.signIn(site.hosts.cellar);
  await site.admin("holdfast admin metadata-backup monday --key-file holdfast.key");
  await cp(laptop.path("monday"), attic.path("monday"), { recursive: true });
  await site.users.write(9_000_000);
  await site.users.write(100);
  await restore(site, site.line("holdfast start --restore monday --restore-key-file holdfast.key"));
  assert.match(attic.server.output(), /later changes from the log archive\. The restore is complete up to/);
  await site.signInWhenPossible(attic);
  await site.untilAnyCanFail();
}

export async function loseAllMastersAndBackups(site: Site): Promise<undefined> {
  const { attic } = site.hosts;
  await restore(
    site,
    site.line("holdfast start --restore data/node-1 --restore-key-file holdfast.key --recover-account ada@example.org"),
  );
  const token = /\/reset#(?:token=)?(\S+)/.exec(attic.server.output())?.[1];
  // The link works only once, so the request is not repeated at another gateway.
  const answer = await fetch(`http://${attic.address}:8080/holdfast.drive.v1.SessionService/SetPasswordByLink`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ token, password: testUser.password }),
  });
  assert(answer.ok, await answer.text());
  await site.signIn(attic);
  await site.hosts.laptop.run("holdfast suspended confirm --all");
  await site.admin("holdfast admin health --wait");
  await site.untilAnyCanFail();
}

/** Backs up to a disk and to another site's S3 server, and then restores all three machines from the disk. */
export async function loseAllMachines(site: Site): Promise<undefined> {
  const { cellar, attic, slip, shelf, laptop } = site.hosts;
  const usb = { "/mnt/usb/holdfast": shelf.path("usb") };
  await site.signIn(cellar);
  await site.admin("holdfast backup add usb /mnt/usb/holdfast", usb);
  await addBucketOfOtherSite(site);
  await site.admin("holdfast backup run usb");
  assert.match(await site.admin("holdfast backup ls"), /cloud[^]*usb/);

  for (const host of site.servers) await host.cutPower();
  for (const host of site.servers) await host.lose(/./);
  await cp(laptop.path("holdfast.key"), cellar.path("holdfast.key"));
  const line = site.line(
    "holdfast start --small --advertise-host 192.168.1.10 --restore /mnt/usb/holdfast --restore-key-file holdfast.key",
    { ...usb, "192.168.1.10": cellar.address },
  );
  await cellar.start(`${line} --name cellar --host 0.0.0.0 --base-port 7300 --preset demo`, "The restore is complete");
  await site.signInWhenPossible(cellar);
  for (const host of [attic, slip]) await site.join(host);
  await site.admin("holdfast admin health --wait --timeout 24h");
  await site.admin("holdfast admin confirm-original", { "confirm-original": "confirm-original --yes" });
  await rm(cellar.path("holdfast.key"));
  await site.untilAnyCanFail();
}

async function addBucketOfOtherSite(site: Site): Promise<void> {
  const { loft, laptop } = site.hosts;
  const [loftEnvironment, laptopEnvironment] = [loft.environment, laptop.environment];
  loft.environment = { DFS_DEFAULT_USER_EMAIL: testUser.email, DFS_DEFAULT_USER_PASSWORD: testUser.password };
  await loft.start("holdfast start --small --host 0.0.0.0 --data other-site");
  const owner = await signIn(`http://${loft.address}:8080`);
  await owner.drive.createFolder({ parentId: owner.rootId, name: "backups" });
  const key = await owner.devices.createS3Key({ name: "backups" });
  laptop.environment = { AWS_ACCESS_KEY_ID: key.accessKeyId, AWS_SECRET_ACCESS_KEY: key.secretAccessKey };
  await site.admin("holdfast backup add cloud s3://backups/holdfast --endpoint https://s3.example.org", {
    "https://s3.example.org": `http://${loft.address}:9000`,
  });
  await loft.server.stop();
  [loft.environment, laptop.environment] = [loftEnvironment, laptopEnvironment];
}

/**
 * Rolls all machines back to a snapshot. A link that was revoked after the snapshot was taken must stay suspended until
 * its owner confirms it.
 */
export async function rollBackAllMachines(site: Site): Promise<undefined> {
  const { cellar, attic, slip, laptop } = site.hosts;
  await laptop.run("holdfast mkdir /linked");
  const url = (await laptop.run("holdfast link create /linked")).stdout.trim();

  await Promise.all(site.servers.map((host) => host.server.stop()));
  for (const host of site.servers) await cp(host.path("data"), host.path("snapshot"), { recursive: true });
  await Promise.all(site.servers.map((host) => site.restart(host)));
  await laptop.run(`holdfast link revoke ${url}`);

  await Promise.all(site.servers.map((host) => host.server.stop()));
  for (const host of site.servers) {
    await rm(host.path("data"), { recursive: true });
    await rename(host.path("snapshot"), host.path("data"));
  }
  const joining = site.line("holdfast join --data /srv/holdfast --rolled-back  # on a machine that joined", {
    "/srv/holdfast": "data --host 0.0.0.0",
  });
  const starting = `${site.line("holdfast start --rolled-back")} --host 0.0.0.0`;
  await Promise.all([cellar.start(starting), attic.start(joining), slip.start(joining)]);
  await site.signInWhenPossible(cellar);

  const linkId = /link-\d+/.exec(await site.admin("holdfast suspended ls"))?.[0];
  assert(linkId !== undefined, "the revoked link is suspended");
  await site.admin("holdfast suspended confirm link-12", { "link-12": linkId });
  assert.doesNotMatch(await site.admin("holdfast suspended ls"), /link-\d+/);
  await site.untilAnyCanFail();
}

/** Deletes every master, and restores the cluster on a machine other than the first. */
export async function restore(site: Site, line: string): Promise<void> {
  const { cellar, attic, slip, laptop } = site.hosts;
  for (const host of [attic, cellar, slip]) await host.server.stop();
  for (const host of site.servers) await host.lose(/^(master-|backups|retired)/);
  await cp(laptop.path("holdfast.key"), attic.path("holdfast.key"));
  await Promise.all([site.restart(cellar), site.restart(slip), attic.start(`${line} --host 0.0.0.0`)]);
}
