// SPDX-License-Identifier: Apache-2.0
/** The territories among which a staff page lets a device choose. */
import { type Towns, useTowns } from "../data/territories";
import type { Actor, Role } from "./answers";
import { territoriesOf } from "./scope";

/** The gateway can restrict a search to this many territories. A device that serves more searches all of them. */
const AMONG_MAX = 200;

/** Requests the territories in which ACTORS have ROLE, including closed ones. */
export function useServedTowns(actors: Actor[], role: Role): Towns {
  const served = territoriesOf(actors, role);
  return useTowns({ among: served && served.length <= AMONG_MAX ? served : undefined, withClosed: true });
}
