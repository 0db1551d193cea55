// SPDX-License-Identifier: Apache-2.0
/** Kindergartens and public details as the gateway returns them for editing. See docs/reference/details.md. */
import type { Schemas } from "../data/schemas";

/** The content of a `details` entry. It may have unknown keys and invalid values, which an editor keeps. */
export type Content = Record<string, unknown>;
export type StoredDetails = Schemas["StoredDetails"];
export type StoredKindergarten = StoredKindergartens["kindergartens"][number];
export type StoredKindergartens = Schemas["StoredKindergartens"];

export const storedPath = (territory: number): string => `territories/${territory}/kindergartens/details`;
