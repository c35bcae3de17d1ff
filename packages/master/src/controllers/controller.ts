import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { OnDemandWork, type Clock, type Timers } from "@holdfast/runtime";

/**
 * A background task of the leader. Each step looks at the state, plans, and submits changes. A step runs when the tables
 * have changed, when leader time has jumped, or when the step before said so (ADR 56).
 */
export interface Controller {
  readonly name: string;
  /** The least pause between two steps, and the longest time until a change is noticed. */
  readonly intervalMs: number;
  /** Whether it also depends on what the leader knows besides the tables: nodes' reports, the progress of repair. */
  readonly usesObservations?: boolean;
  /**
   * Runs one step. The submitted changes are checked again when they are decided, so a step may use outdated state.
   * `isLeading` becomes false when leadership ends; long steps check it between batches. Returns in how many ms the next
   * step is due if nothing changes: 0 while work is left, or `untilWoken`.
   */
  readonly step: (isLeading: () => boolean) => Promise<number>;
}

/** A bug in a step that keeps no state of its own, so that the master can continue without it. */
export class StatelessStepError extends Error {}

/** How long a controller waits after a `StatelessStepError`, unless the tables change. */
const afterBugMs = 60_000;

export interface ControllerRunnerOptions {
  readonly controllers: readonly Controller[];
  readonly timers: Timers;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Runs the controllers while this master leads. Steps of the same controller never overlap. */
export class ControllerRunner {
  readonly #options: ControllerRunnerOptions;
  /** Empty unless this master leads. */
  #running: readonly { readonly controller: Controller; readonly work: OnDemandWork }[] = [];
  #stopped: Promise<unknown> = Promise.resolve();

  constructor(options: ControllerRunnerOptions) {
    this.#options = options;
  }

  /** Call it when leadership begins. Every controller runs its first step at once. */
  start(): void {
    this.stop();
    const { controllers, timers, clock } = this.#options;
    const isLeading = (): boolean => this.#running === running;
    const running = controllers.map((controller) => {
      const pace = {
        timers,
        clock,
        get intervalMs() {
          return controller.intervalMs;
        },
      };
      return { controller, work: new OnDemandWork(pace, () => this.#step(controller, isLeading)) };
    });
    this.#running = running;
    for (const { work } of running) work.start();
  }

  /** Call it when the tables have changed, or leader time has jumped. */
  wakeAll(): void {
    for (const { work } of this.#running) work.wake();
  }

  /** Call it when an observation has changed; see `Controller.usesObservations`. */
  wakeObservers(): void {
    for (const { controller, work } of this.#running) if (controller.usesObservations === true) work.wake();
  }

  /** Call it when leadership ends. Idempotent. */
  stop(): void {
    const ends = this.#running.map(({ work }) => work.stop());
    this.#running = [];
    this.#stopped = Promise.all([this.#stopped, ...ends]).then(() => undefined);
  }

  /** After `stop`, resolves when no step is running. */
  async settled(): Promise<void> {
    await this.#stopped;
  }

  /**
   * After a refusal (not leader any more, too busy) the step is repeated. Other errors are bugs and end the process, unless
   * they follow from the tables alone: those would end every leader in turn.
   */
  async #step(controller: Controller, isLeading: () => boolean): Promise<number> {
    try {
      return await controller.step(isLeading);
    } catch (error) {
      if (error instanceof StatelessStepError) {
        const stack = error.cause instanceof Error ? error.cause.stack : undefined;
        this.#options.logger.error("controller.step_crashed", {
          controller: controller.name,
          message: error.message,
          stack,
        });
        return afterBugMs;
      }
      if (!isHoldfastError(error)) throw error;
      this.#options.logger.info("controller.step_failed", {
        controller: controller.name,
        kind: error.kind,
        message: error.message,
      });
      return 0;
    }
  }
}
