// SPDX-License-Identifier: Apache-2.0
/** Finds the actor with which a device works in a territory. A device that serves several villages has one for each. */
import type { Actor, Role } from "./answers";

/** Whether ACTOR may do what ROLE does. An administrator is a clerk too (R30a). Only an auditor of all territories can
 * read the ledger. */
export function hasRole(actor: Actor, role: Role): boolean {
  if (role === "auditor" && actor.territory !== 0) return false;
  return actor.role === role || (role === "clerk" && actor.role === "administrator");
}

/** Returns the actor among ACTORS that has the most rights in TERRITORY, or nothing if none has ROLE there. */
export function actorIn(actors: Actor[], role: Role, territory: number): Actor | undefined {
  const serving = actors.filter((actor) => hasRole(actor, role) && (actor.territory === 0 || actor.territory === territory));
  const administrators = serving.filter((actor) => actor.role === "administrator");
  return administrators.find((actor) => actor.territory === 0) ?? administrators[0] ?? serving[0];
}

/** Returns the territories in which ACTORS have ROLE, or nothing if they have it in all. */
export function territoriesOf(actors: Actor[], role: Role): number[] | undefined {
  const territories = new Set(actors.filter((actor) => hasRole(actor, role)).map(({ territory }) => territory));
  return territories.has(0) ? undefined : [...territories];
}
