/** A month in the life of a shared folder, which ends with ransomware on one computer. */
import { randomUUID } from "node:crypto";
import { dayMs, hourMs, minuteMs, must, roles, secondMs } from "@holdfast/base";
import { signIn, waitFor } from "@holdfast/tests-harness";
import { collaborator, seedAccount, startClusterPage, type ClusterPage } from "./cluster-page.ts";
import { makeSampleFiles } from "./sample-files.ts";

export const photo = "Lake, no wind at all.jpg";
export const readme = `# Studio\n\n![The lake](<${photo}>)\n`;
export const invoiceCount = 210;

const ordinaryDays = [24, 23, 22, 19, 17, 16, 12, 10, 9, 8, 5, 3, 2];

/** Starts a cluster whose clock is 25 days behind. `playBadDay` brings it back to the present. */
export function startInThePast(options: Parameters<typeof startClusterPage>[0] = {}): Promise<ClusterPage> {
  return startClusterPage({ ...options, wallMs: Date.now() - 25 * dayMs });
}

/** Moves the clocks forward, and waits until the leader uses the new date. */
async function advanceLeaderDate({ cluster }: ClusterPage, byMs: number): Promise<void> {
  await cluster.advanceDate(byMs);
  const wantedMs = cluster.process.clock.wallMs();
  const { token } = await signIn(cluster.origin, seedAccount);
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  await waitFor("the leader to use the new date", async () => {
    const url = `${cluster.origin}/holdfast.rewind.v1.ChangeService/CountChanges`;
    const answer = (await (await fetch(url, { method: "POST", headers, body: "{}" })).json()) as { nowMs: string };
    return Number(answer.nowMs) >= wantedMs;
  });
}

/** Returns a function that sends WebDAV requests for paths in Studio, as the app password "Office PC". */
async function connectComputer(origin: string) {
  const owner = await signIn(origin, seedAccount);
  const { password } = await owner.security.createAppPassword({ name: "Office PC" });
  const urlOf = (path: string) => `${origin}/dav/Studio/${encodeURI(path)}`;
  const authorization = `Basic ${btoa(`${seedAccount.email}:${password}`)}`;
  return async (method: string, path: string, given: string | Uint8Array = "") => {
    const headers = { authorization, ...(method === "MOVE" ? { destination: urlOf(String(given)) } : {}) };
    const body = method === "PUT" ? Buffer.from(given) : method === "LOCK" ? String(given) : null;
    const response = await fetch(urlOf(path), { method, headers, body });
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
  };
}

/**
 * Fills the folder Studio, lets two people work in it for weeks, and then lets "Office PC" damage it. The colleague saves
 * a file after the attack. Returns the folder's id and the time just before the attack.
 */
export async function playBadDay(shown: ClusterPage) {
  const { cluster } = shown;
  const nowMs = () => cluster.process.clock.wallMs();
  const advance = (byMs: number) => advanceLeaderDate(shown, byMs);
  const goTo = (agoMs: number) => advance(Date.now() - agoMs - nowMs());
  const dav = await connectComputer(cluster.origin);
  const owner = await signIn(cluster.origin, seedAccount);
  await advance(minuteMs);
  const { entry } = await owner.drive.createFolder({ requestId: randomUUID(), name: "Studio" });
  const folderId = must(entry, "the folder was created").entryId;
  const share = { entryId: folderId, granteeNames: [collaborator.email], role: roles.editor };
  await owner.share.setShares({ requestId: randomUUID(), ...share });
  const samples = await makeSampleFiles(shown.browser);
  for (const folder of ["Contracts", "Invoices"]) await dav("MKCOL", folder);
  for (const { name, bytes } of samples) await dav("PUT", name, bytes);
  await dav("PUT", "Read me.md", readme);
  await dav("PUT", "Contracts/Lease.txt", "The lease runs until 2030.");
  const invoices = Array.from({ length: invoiceCount }, (_, index) => `Invoices/Invoice ${index + 1}.txt`);
  const pending = [...invoices];
  const saveNotes = async (text: string) => {
    const colleague = await signIn(cluster.origin, collaborator);
    await colleague.session.changeName({ name: "Jonna Berg" });
    await colleague.put("Notes.txt", Buffer.from(text), { parentId: folderId, conflict: "replace" });
  };
  for (const [position, day] of ordinaryDays.entries()) {
    await goTo(day * dayMs);
    const added = pending.splice(0, day === ordinaryDays.at(-1) ? invoiceCount : 4 + ((position * 11) % 25));
    await Promise.all(added.map((path) => dav("PUT", path, path)));
    if (position % 3 === 0) await saveNotes(`Notes of day ${day}`);
  }
  // The attack starts just after a full minute, so that its first changes always share one bar of the chart. Clicking a
  // bar that has only one change does not zoom in.
  await goTo(3 * hourMs + (Date.now() % minuteMs));
  const beforeMs = nowMs();
  await advance(2 * secondMs);
  await dav("DELETE", "Contracts");
  await dav("PUT", "Read me.md", "Pay us.");
  await dav("PUT", photo, "encrypted");
  await dav("MOVE", photo, `${photo}.locked`);
  for (let first = 0; first < 60; first += 20) {
    await advance(4 * secondMs);
    const encrypt = (path: string) => dav("PUT", `${path}.locked`, "encrypted").then(() => dav("DELETE", path));
    await Promise.all(invoices.slice(first, first + 20).map(encrypt));
  }
  await goTo(30 * minuteMs);
  await saveNotes("Written after the attack");
  await goTo(0);
  return { folderId, beforeMs, dav };
}
