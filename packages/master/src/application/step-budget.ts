import { stepBudget } from "@holdfast/domain/store";
import type { Principal } from "@holdfast/proto/master/v1/principal";

/**
 * Returns the most that one step of a request may cost. Requests that the cluster sends in its own name are never
 * refused for their cost, so that an account cannot make itself too expensive to disable or remove.
 */
export function budgetOf(principal: Principal | undefined): number {
  return principal?.kind.case === undefined ? Infinity : stepBudget;
}
