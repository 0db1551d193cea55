// SPDX-License-Identifier: Apache-2.0
/** The response of /api/v1/witnesses. */
import type { Schemas } from "../data/schemas";

export type Witness = Schemas["Witness"];

/** A restore lost entries, so the department began a new history at the witnesses. */
export type Restart = NonNullable<WitnessStatus["restart"]>;

export type WitnessStatus = Schemas["Witnesses"];
