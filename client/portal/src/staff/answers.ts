// SPDX-License-Identifier: Apache-2.0
/** The answers of client/services/gateway/openapi.json that only staff get. */
import type { Schemas, With } from "../data/schemas";

export type Role = Schemas["Role"];
export type Actor = Schemas["Actor"];
export type Staff = Schemas["Staff"];
export type OwnPlaces = Schemas["OwnPlaces"];
export type Referred = Schemas["Referred"];
export type Ended = Schemas["EndedReferral"];
export type Attending = Schemas["Attending"];

/** A child that is in a transfer to this kindergarten. */
export type Arriving = Schemas["Arriving"];

export type OwnKindergarten = With<Schemas["OwnKindergarten"], "ended">;

/** Whether a family can be reached. It has no personal data. */
export type ReachStatus = Schemas["DeliveryStatus"];

/** A page of the looks of one device at families' names and telephone numbers, newest first. */
export type DeviceLooks = Schemas["Looks"];

export type Found = Schemas["Found"];
