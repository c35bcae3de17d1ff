/**
 * Replays the changes that real clients made in everyday work and in simulated attacks. Long runs are shortened to
 * just above the threshold. Keep the patterns and the table in agreement.
 */
import { dayMs, hourMs } from "@holdfast/base";
import { expect, it } from "vitest";
import { WarningScene } from "../../testing/warning-scene.ts";

const oldTimeMs = 5;

// All patterns share one account, because filling it takes most of the time.
const scene = new WarningScene();
const { ann, documentsId } = scene;
const workId = ann.folder(documentsId, "Work");
const fileIds = ann.fill(workId, 900);
let deviceCount = 0;

type Device = typeof ann;

/** Creates a folder of files that arrive with old modification times. */
function importFolder(device: Device, count: number) {
  const folderId = device.folder(documentsId, `Folder ${deviceCount}`);
  return { folderId, ids: device.fill(folderId, count, oldTimeMs) };
}

const ordinary: Record<string, (device: Device) => void> = {
  "a first sync or a photo import, followed by sorting the photos into a folder"(device) {
    const { folderId, ids } = importFolder(device, 210);
    const sortedId = device.folder(folderId, "Sorted");
    for (const id of ids) device.move(id, sortedId);
  },
  "a checkout of a nearby branch"(device) {
    device.fill(workId, 73);
    for (const id of fileIds.slice(-19)) device.trash(id);
  },
  "`npm ci`, which stores the same content again"(device) {
    for (let number = 300; number < 520; number++) device.resave(workId, String(number), fileIds[number] ?? 0);
  },
  "a build that is repeated on the same day"(device) {
    const folderId = device.folder(documentsId, "dist");
    for (let build = 0; build < 2; build++) device.fill(folderId, 210);
    device.trash(folderId);
  },
  "moving and deleting a large folder in the web app"() {
    ann.move(workId, scene.rootId);
    ann.trash(workId);
    ann.must({ kind: "restoreEntry", userId: 0, entryId: workId, targetParentId: 0 });
  },
};

const alarming: Record<string, (device: Device) => void> = {
  "overwriting in place, or a checkout of a distant branch": (device) => void device.fill(workId, 200),
  "a slow attack on 100 files an hour"(device) {
    for (let number = 0; number < 500; number++) {
      device.put(workId, String(number));
      if (number % 100 === 99) scene.wait(hourMs);
    }
  },
  "encrypting and renaming, with the uploads first"(device) {
    for (let number = 0; number < 200; number++) device.put(workId, `${number}.locked`);
    for (const id of fileIds.slice(0, 200)) device.trash(id);
  },
  "renaming alone"(device) {
    for (const id of fileIds.slice(200, 400)) device.move(id, workId, `${id}.renamed`);
  },
  "deleting a large folder through a sync app": (device) => device.trash(workId),
};

function warningsAfter(pattern: (device: Device) => void): number {
  scene.wait(2 * dayMs);
  const countBefore = ann.warnings().length;
  pattern(ann.device(`Device ${++deviceCount}`));
  return ann.warnings().length - countBefore;
}

it.each(Object.entries(ordinary))("%s raises no warning", (_name, pattern) => expect(warningsAfter(pattern)).toBe(0));

it.each(Object.entries(alarming))("%s raises one warning", (_name, pattern) => expect(warningsAfter(pattern)).toBe(1));
