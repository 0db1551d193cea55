// SPDX-License-Identifier: Apache-2.0
/** Facts about an application that both the family's pages and the desk need. */
import type { Application, Settings } from "./answers";

export const isLive = ({ state }: Application): boolean => state !== "enrolled" && state !== "withdrawn";

export const wishesOf = ({ family }: Application): number[] => family?.wishes ?? [];

/** Returns the kindergarten to which the family has to bring its documents, by a referral or by a transfer. */
export const destinationOf = ({ family }: Application): number | null | undefined =>
  family?.transfer?.destination ?? family?.kindergarten;

/** Returns the kindergarten to which this child's twins can follow it (R60). A mover wants to leave its own. */
export const twinKindergartenOf = (twin: Application): number | null | undefined =>
  destinationOf(twin) ?? (wishesOf(twin).length > 0 ? null : twin.family?.attends);

/** Whether the notifier keeps the family's addresses and contact: in the queue, or with wishes for a transfer. */
export const isReachable = (application: Application): boolean =>
  isLive(application) || wishesOf(application).length > 0;

/** Whether a break begins if the family does not use its present referral (R27). */
export const reachesUnusedLimit = ({ family }: Application, settings?: Partial<Settings>): boolean =>
  Boolean(family?.by_grant && settings?.unused_limit && family.unused + 1 >= settings.unused_limit);
