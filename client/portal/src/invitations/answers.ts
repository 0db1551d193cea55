// SPDX-License-Identifier: Apache-2.0
/** The responses of client/services/gateway/openapi.json about the invitations of heads. */
import type { Schemas } from "../data/schemas";

export type InvitedDevice = Schemas["InvitedDevice"];
export type Invitation = Schemas["Invitation"];

/** An open kindergarten, as an administrator sees it. */
export type Row = Invitations["kindergartens"][number];

export type Invitations = Schemas["Invitations"];

/** An invitation, as the holder of its link sees it. */
export type LinkStatus = Schemas["InvitationLink"];

export const listPath = (territory: number): string => `territories/${territory}/invitations`;
