import { asAccount, dayMs, extractionLimits, minuteMs } from "@holdfast/base";
import { ExtractionState } from "@holdfast/proto/extraction/v1/model";
import { ReportPurpose } from "@holdfast/proto/master/v1/jobs";
import { expect, it } from "vitest";
import { upgradeEvents } from "../../kernel/feature-level.ts";
import { setCounter } from "../../kernel/state.ts";
import { JobWorld, type TestLease } from "../../testing/job-world.ts";
import { extractionsOf, forgetExtractions, readExtraction } from "./state.ts";

function createScene() {
  const world = new JobWorld();
  const credential = { tokenSha256: world.token(), isApp: false, actionId: 1 };
  const person = (email: string) => {
    const { userId, rootId } = world.user(email);
    const request = { entryIds: [world.file(userId, rootId, "a.zip")], folderId: 0, subfolderPath: "", timeZone: "" };
    const command = { kind: "startExtraction", userId, credential, ...request } as const;
    const cancel = (extractionId: number) => {
      const cancelling = { kind: "cancelExtraction", userId, extractionId } as const;
      return world.run(cancelling);
    };
    return { userId, rootId, command, cancel, start: () => world.must(command).extractionId ?? 0 };
  };
  const ann = person("ann@example.org");
  return {
    world,
    ann,
    bo: person("bo@example.org"),
    nextId: () => Number(world.claim().subject),
    finish: (lease: TestLease) => world.report(lease, ReportPurpose.FINISH, { state: ExtractionState.DONE }),
    stateOf: (id: number) =>
      world.ask(asAccount(ann.userId), "listExtractions", { extractionId: BigInt(id) }).extractions[0]?.extraction
        ?.state,
    wait(durationMs: number) {
      world.atMs += durationMs;
      world.runControllers("jobs", "extraction-expiry");
    },
  };
}

it("runs one extraction of each account at a time, and lets accounts take turns", () => {
  const { world, ann, bo, nextId, finish } = createScene();
  const [, second] = [ann.start(), ann.start()];
  const first = world.claim();
  expect(nextId()).toBe(0);
  const other = bo.start();
  finish(first);
  expect([nextId(), nextId()]).toEqual([other, second]);
});

it("hands an extraction to another gateway when its lease expires, but not forever", () => {
  const { world, ann, finish, stateOf, wait } = createScene();
  const id = ann.start();
  for (let attempt = 1; attempt <= 5; attempt++) {
    expect(stateOf(id)).toBe(ExtractionState.WAITING);
    const lease = world.claim();
    wait(1000);
    expect(stateOf(id)).toBe(ExtractionState.CHECKING);
    wait(minuteMs);
    expect(finish(lease)).toBe("precondition");
  }
  expect(stateOf(id)).toBe(ExtractionState.FAILED);
  wait(8 * dayMs);
  expect(readExtraction(world.tables, id)).toBeUndefined();
});

it("ends a cancelled extraction only when no gateway can still be writing", () => {
  const { world, ann, bo, stateOf, wait, nextId } = createScene();
  const [running, waiting] = [ann.start(), ann.start()];
  world.claim();
  expect(bo.cancel(running)).toBe("notFound");
  for (const id of [running, waiting]) ann.cancel(id);
  wait(1000);
  expect([running, waiting].map(stateOf)).toEqual([ExtractionState.CHECKING, ExtractionState.CANCELLED]);
  wait(minuteMs);
  expect([stateOf(running), nextId()]).toEqual([ExtractionState.CANCELLED, 0]);
});

it("resumes an extraction that was running before the upgrade, unless it was being cancelled", () => {
  const { world, ann, bo, stateOf, nextId } = createScene();
  const [cancelled, running] = [ann.start(), bo.start()];
  const report = { state: ExtractionState.EXTRACTING, notices: [] };
  for (const extractionId of [cancelled, running])
    world.fold([{ kind: "extractionLeased", extractionId, leaseId: "a", report }]);
  world.fold([{ kind: "extractionCancelled", extractionId: cancelled }]);
  setCounter(world.tables, "featureLevel", 10);
  world.fold(upgradeEvents(world.tables));
  expect([stateOf(cancelled), nextId(), nextId()]).toEqual([ExtractionState.CANCELLED, running, 0]);
});

it("limits an account's records, hides them from apps for one folder, and deletes them with the account", () => {
  const { world, ann, nextId } = createScene();
  for (let count = 0; count < 50; count++) ann.cancel(ann.start());
  for (let count = 0; count < extractionLimits.unfinishedMax; count++) ann.start();
  expect(world.run(ann.command)).toBe("precondition");
  const countFor = (folderId: number) =>
    world.ask(asAccount(ann.userId, folderId), "listExtractions", {}).extractions.length;
  expect([countFor(0), countFor(world.folder(ann.userId, ann.rootId, "app"))]).toEqual([40, 0]);
  forgetExtractions(world.tables, ann.userId);
  expect([extractionsOf(world.tables, ann.userId), nextId()]).toEqual([[], 0]);
});
