import { must } from "@holdfast/base";
import fc from "fast-check";
import { expect, it } from "vitest";
import { areMastersSettled, planMasters, type MastersStep } from "./plan.ts";

interface Machine {
  readonly machineId: number;
  wantsMaster: boolean;
  isAway: boolean;
  masters: { readonly id: number; address: string; isLeaving: boolean }[];
}

/** Five machines whose masters start and catch up at once. The first begins with all masters. */
class Cluster {
  readonly machines: readonly Machine[];
  readonly isVoterById = new Map<number, boolean>();
  leaderId = 1;
  /** Whether a new master has no address until `startMasters` is called. */
  isStartHeld = false;
  #nextId = 6;

  constructor(founderCount: number) {
    const founders = Array.from({ length: founderCount }, (_, position) => ({
      id: position + 1,
      address: "a:1",
      isLeaving: false,
    }));
    for (const { id } of founders) this.isVoterById.set(id, true);
    this.machines = [0, 1, 2, 3, 4].map((machineId) => ({
      machineId,
      wantsMaster: machineId === 0,
      isAway: false,
      masters: machineId === 0 ? founders : [],
    }));
  }

  get members() {
    const isReady = (id: number) =>
      this.machines.some(({ isAway, masters }) => !isAway && masters.some((master) => master.id === id));
    return [...this.isVoterById].map(([id, isVoter]) => ({ id, isVoter, isReady: isReady(id) }));
  }

  get canLead(): boolean {
    const voters = this.members.filter(({ isVoter }) => isVoter);
    const ready = voters.filter(({ isReady }) => isReady);
    return 2 * ready.length > voters.length && ready.some(({ id }) => id === this.leaderId);
  }

  get votesByMachine(): readonly number[] {
    return this.machines.map(({ masters }) => masters.filter(({ id }) => this.isVoterById.get(id)).length);
  }

  toggle(what: "wantsMaster" | "isAway", machineId: number): this {
    const machine = must(this.machines[machineId], "there are five");
    machine[what] = !machine[what];
    if (!this.canLead || !this.machines.some(({ wantsMaster }) => wantsMaster)) machine[what] = !machine[what];
    for (const master of machine.masters) master.isLeaving ||= !machine.wantsMaster;
    return this;
  }

  startMasters(): this {
    for (const { masters } of this.machines) for (const master of masters) master.address ||= "b:1";
    return this;
  }

  run(stepsMax = 100): this {
    for (let count = 0; count < stepsMax; count++) {
      const step = planMasters(this);
      if (step === undefined) break;
      expect(areMastersSettled(this), "the controller would sleep").toBe(false);
      this.#take(step);
      expect(this.canLead, JSON.stringify(step)).toBe(true);
    }
    return this;
  }

  #take(step: MastersStep): void {
    if ("machineId" in step) {
      const machine = must(this.machines[step.machineId], "there are five");
      if (step.kind === "assign")
        machine.masters.push({ id: this.#nextId++, address: this.isStartHeld ? "" : "b:1", isLeaving: false });
      else if (step.kind === "release") machine.masters = machine.masters.filter(({ id }) => id !== step.masterId);
      else for (const master of machine.masters) master.isLeaving ||= master.id === step.masterId;
    } else if (step.kind === "transfer") this.leaderId = step.id;
    else if (step.kind === "addLearner") this.isVoterById.set(step.id, false);
    else if (step.kind === "remove") for (const id of step.ids) this.isVoterById.delete(id);
    else for (const id of step.ids) this.isVoterById.set(id, step.kind === "promote");
  }
}

it.each([
  [1, [1, 0, 0, 0, 0]],
  [3, [2, 1, 0, 0, 0]],
  [5, [2, 1, 0, 0, 0]],
])("%i masters on the first machine become one on each of three", (founderCount, withTwo) => {
  const cluster = new Cluster(founderCount);
  expect(cluster.toggle("wantsMaster", 1).run().votesByMachine).toEqual(withTwo);
  expect(cluster.toggle("wantsMaster", 2).run().votesByMachine).toEqual([1, 1, 1, 0, 0]);
});

it("never loses the majority and reaches the requested roles, for any requests and offline machines", () => {
  const change = fc.tuple(fc.constantFrom("wantsMaster", "isAway"), fc.nat(4), fc.nat(6));
  fc.assert(
    fc.property(fc.constantFrom(1, 3, 5), fc.array(change, { maxLength: 30, size: "max" }), (founderCount, changes) => {
      const cluster = new Cluster(founderCount);
      for (const [what, machineId, stepCount] of changes) cluster.toggle(what, machineId).run(stepCount);
      for (const machine of cluster.machines) machine.isAway = false;
      expect(planMasters(cluster.run())).toBeUndefined();
      const wanted = cluster.machines.map(({ wantsMaster }) => wantsMaster);
      expect(cluster.machines.map(({ masters }) => masters.length > 0)).toEqual(wanted);
      expect(cluster.members.filter(({ isVoter }) => isVoter)).not.toHaveLength(2);
      if (wanted.filter(Boolean).length >= 3) expect(cluster.votesByMachine).toEqual(wanted.map(Number));
    }),
    { numRuns: 1000 },
  );
});

it.each([
  { name: "three machines", founderCount: 1, masterMachineIds: [1, 2], votes: [1, 0, 1, 0, 1] },
  { name: "two machines with three masters", founderCount: 3, masterMachineIds: [1], votes: [2, 0, 0, 0, 1] },
])("a replacement in $name keeps the working voters, however long it takes to start", (shape) => {
  const delays = fc.array(fc.tuple(fc.constantFrom("goesOffline", "startsMaster"), fc.nat(3)), { maxLength: 8 });
  fc.assert(
    fc.property(delays, (changes) => {
      const cluster = new Cluster(shape.founderCount);
      for (const machineId of shape.masterMachineIds) cluster.toggle("wantsMaster", machineId).run();
      const [lost, replacement] = [1, 4].map((machineId) => must(cluster.machines[machineId], "there are five"));
      const lostId = lost?.masters[0]?.id;
      const working = cluster.members.filter(({ id }) => id !== lostId);
      cluster.isStartHeld = true;
      cluster.toggle("isAway", 1).toggle("wantsMaster", 4).toggle("wantsMaster", 1);
      for (const [what, stepCount] of changes) {
        if (what === "goesOffline") cluster.toggle("isAway", 4);
        else cluster.startMasters();
        for (let count = 0; count < stepCount; count++)
          expect(cluster.run(1).members).toEqual(expect.arrayContaining(working));
      }
      if (replacement?.isAway === true) cluster.toggle("isAway", 4);
      cluster.isStartHeld = false;
      expect(cluster.startMasters().run().votesByMachine).toEqual(shape.votes);
    }),
    { numRuns: 200 },
  );
});

it("keeps one of two voters as a standby if no third master is expected", () => {
  const cluster = new Cluster(1).toggle("wantsMaster", 1).toggle("wantsMaster", 2).run();
  expect(cluster.toggle("wantsMaster", 2).run().votesByMachine).toEqual([1, 0, 0, 0, 0]);
});
