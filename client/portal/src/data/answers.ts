// SPDX-License-Identifier: Apache-2.0
/** The answers of client/services/gateway/openapi.json that the pages read. */
import type { Schemas, With } from "./schemas";

export type Kind = Schemas["Kind"];
export type Category = Schemas["Category"];
export type State = Schemas["State"];
export type Settings = Schemas["Settings"];
export type Contacts = Schemas["Contacts"];
export type Territory = Schemas["Territory"];

/** A territory as a search describes it. */
export type Town = TownPage["territories"][number];

export type TownPage = Schemas["TerritoryMatches"];
export type Queue = Schemas["Queue"];
export type Queues = Schemas["Queues"];
export type Order = Schemas["Order"];
export type Application = Schemas["Application"];

/** A child's own part in a transfer. */
export type Transfer = Schemas["Transfer"];

/** The reason that staff stored for a decision. */
export type Reason = Schemas["Decision"];

export type Move = Schemas["Move"];
export type Day = Schemas["Day"];
export type Changes = Schemas["Changes"];
export type Forecast = Schemas["Forecast"];
export type Kindergarten = Schemas["Kindergarten"];
export type Group = NonNullable<Kindergarten["groups"]>[number];
export type List = Schemas["List"];
export type Bulletins = Schemas["Bulletins"];

/** Where a family wants to be told, and what came of it. */
export type Addresses = With<Omit<Schemas["Addresses"], "addresses">, "contact" | "contact_erased" | "looks"> & { addresses: Address[] };

export type Contact = Schemas["FamilyContact"];
export type TellingWay = Schemas["Way"];

/** The outcome of the last notification to one address. */
export type Delivery = Schemas["DeliveryStatus"]["addresses"][number];

export type Address = With<Schemas["Addresses"]["addresses"][number], "digest" | "notification">;
