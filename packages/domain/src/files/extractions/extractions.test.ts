import { asAccount, dayMs, extractionLimits, minuteMs } from "@holdfast/base";
import { ExtractionState } from "@holdfast/proto/extraction/v1/model";
import { expect, it } from "vitest";
import { DomainWorld } from "../../testing/domain-world.ts";
import { decideExpiry } from "./decide.ts";
import { extractionsOf, forgetExtractions, readExtraction } from "./state.ts";

function createScene() {
  const world = new DomainWorld();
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
  const nextId = () => Number(world.ask({ kind: "cluster" }, "getNextExtraction", {}).extractionId);
  return {
    world,
    ann: person("ann@example.org"),
    bo: person("bo@example.org"),
    nextId,
    claim: (leaseId: string, extractionId = nextId()) => world.run({ kind: "claimExtraction", extractionId, leaseId }),
    report: (extractionId: number, leaseId: string, state: ExtractionState) =>
      world.run({ kind: "reportExtraction", extractionId, leaseId, report: { state, notices: [] } }),
    stateOf: (extractionId: number) => readExtraction(world.tables, extractionId)?.report.state,
    wait: (durationMs: number) => world.apply(decideExpiry(world.tables, (world.atMs += durationMs))),
  };
}

it("runs one extraction of each account at a time, and lets accounts take turns", () => {
  const { ann, bo, nextId, claim, report } = createScene();
  const [first, second, other] = [ann.start(), ann.start(), bo.start()];
  claim("a");
  expect([claim("b", first), claim("b", second)]).toEqual(["precondition", "precondition"]);
  report(first, "a", ExtractionState.DONE);
  expect(nextId()).toBe(other);
  claim("b");
  expect(nextId()).toBe(second);
});

it("hands an extraction to another gateway when its lease expires, but not forever", () => {
  const { ann, claim, report, stateOf, wait } = createScene();
  const id = ann.start();
  for (let attempt = 1; attempt <= 5; attempt++) {
    expect(stateOf(id)).toBe(ExtractionState.WAITING);
    claim(`lease ${attempt}`);
    expect(report(id, `lease ${attempt - 1}`, ExtractionState.DONE)).toBe("precondition");
    expect([wait(1000), wait(minuteMs)]).toEqual([0, 1]);
  }
  expect(stateOf(id)).toBe(ExtractionState.FAILED);
  wait(7 * dayMs);
  expect(stateOf(id)).toBeUndefined();
});

it("ends a cancelled extraction only when no gateway can still be writing", () => {
  const { ann, bo, claim, report, stateOf, wait, nextId } = createScene();
  const [running, waiting] = [ann.start(), ann.start()];
  claim("a");
  expect(bo.cancel(running)).toBe("notFound");
  for (const id of [running, waiting]) ann.cancel(id);
  expect([running, waiting].map(stateOf)).toEqual([ExtractionState.CHECKING, ExtractionState.CANCELLED]);
  expect(report(running, "a", ExtractionState.EXTRACTING)).toEqual({ isExtractionCancelled: true });
  wait(minuteMs);
  expect([stateOf(running), nextId()]).toEqual([ExtractionState.CANCELLED, 0]);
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
