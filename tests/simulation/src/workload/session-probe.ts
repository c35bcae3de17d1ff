import { isHoldfastError } from "@holdfast/base";
import type { StartedSession } from "@holdfast/gateway";
import type { SimWorld } from "@holdfast/runtime/sim";
import { sessionStaleMsMax, simulatedUser } from "../world/process-configs.ts";
import { PatientCaller, type PatientCallerDeps } from "./patient-caller.ts";

type Account = Readonly<Record<keyof typeof simulatedUser, string>>;

/** Signs in. Returns undefined if that is refused. */
export async function signIn(
  patient: PatientCaller,
  account: Account = simulatedUser,
): Promise<StartedSession | undefined> {
  const origin = { ip: "10.0.0.99", client: "simulation" };
  const attempt = { ...account, ...origin, channel: "cli", keepSignedIn: true } as const;
  const outcome = await patient.call(({ sessions }, scope) => sessions.signIn(attempt, scope));
  return outcome.kind === "done" && "token" in outcome.value ? outcome.value : undefined;
}

/** Signs in; retries until the account exists. */
export async function signInAtLast(
  patient: PatientCaller,
  { process }: PatientCallerDeps,
  account?: Account,
): Promise<StartedSession> {
  for (;;) {
    const session = await signIn(patient, account);
    if (session !== undefined) return session;
    await process.timers.sleep(200);
  }
}

/**
 * A client that repeatedly signs in, uses its session at every gateway and signs out. After a sign-out, gateways may
 * keep accepting the token for at most `sessionStaleMsMax`.
 */
export class SessionProbe {
  readonly #world: SimWorld;
  readonly #deps: PatientCallerDeps;
  readonly #patient: PatientCaller;
  readonly #ended: { readonly token: string; readonly atMs: number }[] = [];
  #isWanted = true;

  constructor(world: SimWorld, deps: PatientCallerDeps) {
    this.#world = world;
    this.#deps = deps;
    this.#patient = new PatientCaller(deps);
  }

  /** Runs until `finish` is called. */
  async run(): Promise<void> {
    const { process, random } = this.#deps;
    while (this.#isWanted) {
      const session = await signIn(this.#patient);
      if (session !== undefined) await this.#useAndEnd(session);
      await process.timers.sleep(random.between(500, 2_500));
    }
  }

  finish(): void {
    this.#isWanted = false;
  }

  /** Checks that no gateway accepts an ended session. */
  async verifyAll(): Promise<void> {
    for (const { token, atMs } of this.#ended) {
      if (this.#world.nowMs() < atMs + sessionStaleMsMax) continue;
      for (const { gateway } of this.#deps.gateways()) {
        const scope = { requestId: "7".repeat(32), signal: new AbortController().signal };
        try {
          await gateway.sessions.authenticate(token, scope);
          this.#deps.report(
            `a session that ended ${Math.round(this.#world.nowMs() - atMs)} ms ago is taken by ${gateway.config.name}`,
          );
        } catch (error) {
          if (!isHoldfastError(error)) throw error;
        }
      }
    }
  }

  async #useAndEnd({ token, caller }: StartedSession): Promise<void> {
    for (const _access of this.#deps.gateways())
      await this.#patient.call(({ sessions }, scope) => sessions.authenticate(token, scope));
    const out = await this.#patient.call(({ sessions }, scope) => sessions.signOut(caller, scope));
    if (out.kind === "done") this.#ended.push({ token, atMs: this.#world.nowMs() });
  }
}
