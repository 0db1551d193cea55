// SPDX-License-Identifier: Apache-2.0
/** The schemas `Overview` and `AreaOverview` of client/services/gateway/openapi.json. */
import type { Schemas } from "../data/schemas";

export type QueueName = Pick<Schemas["OverviewQueue"], "birth_year" | "kind">;
export type Waiting = Schemas["OverviewWaiting"];
export type Supply = Schemas["OverviewSupply"];
export type Referrals = Schemas["OverviewReferrals"];
export type Month = Schemas["OverviewMonth"];
export type QueueSupply = Pick<Schemas["OverviewQueue"], keyof QueueName | "supply">;
export type District = Schemas["OverviewDistrict"];
export type Kindergarten = Schemas["OverviewKindergarten"];
export type KindergartenSection = Schemas["OverviewSection"];

/** The figures that both a territory and an area have. */
export type Totals = Pick<Figures, keyof Figures & keyof AreaFigures>;

export type Figures = Schemas["Overview"];
export type AreaLevel = AreaFigures["area"];
export type Level = "territory" | AreaLevel;

/** The open kindergartens, by the time since their last report. */
export type LastReports = Schemas["OverviewLastReports"];

export type Part = Schemas["OverviewPart"];
export type AreaFigures = Schemas["AreaOverview"];
