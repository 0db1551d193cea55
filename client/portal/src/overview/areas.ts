// SPDX-License-Identifier: Apache-2.0
/** The addresses and names of districts, regions and the country. An area is identified by its level and by one of its
 * territories, so its address is the same in all languages. */
import { language } from "calendar";
import { area as words } from "words/overview";

import { withNumber } from "../words/names";
import type { AreaFigures, AreaLevel, Level, Part } from "./figures";

export interface AreaAddress {
  level: AreaLevel;
  /** Any territory of the area. The country needs none. */
  territory?: number;
  /** The rank of the first part to show, counted from 1. */
  first?: number;
}

const LEVELS: AreaLevel[] = ["country", "region", "district"];

const numberIn = (text: string | null): number | undefined => (/^[1-9]\d{0,9}$/.test(text ?? "") && Number(text) < 2 ** 32 ? Number(text) : undefined);

/** Returns the area that the query SEARCH names, or nothing if it names none or is malformed. */
export function readAddress(search: string): AreaAddress | undefined {
  const query = new URLSearchParams(search);
  const level = LEVELS.find((one) => one === query.get("area"));
  const territory = numberIn(query.get("territory"));
  return level === "country" || (level && territory) ? { level, territory, first: numberIn(query.get("first")) } : undefined;
}

/** Returns the path of an area's figures in the API. */
export const figuresPath = ({ level, territory, first = 1 }: AreaAddress): string =>
  `${level === "country" ? "" : `territories/${territory}/${level}/`}overview?lang=${language}&first=${first}`;

/** Returns the address of the page that shows the overview of LEVEL around TERRITORY. */
export function pageOf(level: Level, territory?: number, first = 1): string {
  const query = [level !== "territory" && `area=${level}`, level !== "country" && `territory=${territory}`, first > 1 && `first=${first}`];
  return `/${language}/staff/overview?${query.filter(Boolean).join("&")}`;
}

/** A part that has only one territory leads directly to it. */
export const pageOfPart = ({ part_level: level }: AreaFigures, part: Part): string => pageOf(part.territories === 1 ? "territory" : level, part.territory);

/** Returns the links to the named areas above LEVEL that contain TERRITORY, the largest first. */
export function linksAbove(level: Level, territory?: number, names: { region?: string | null; district?: string | null } = {}): { name: string; href: string }[] {
  const above = level === "territory" ? LEVELS : LEVELS.slice(0, LEVELS.indexOf(level));
  return above.flatMap((one) => {
    const name = one === "country" ? words.country : names[one];
    return name ? [{ name, href: pageOf(one, territory) }] : [];
  });
}

/** Returns the area's name, which for a district includes its region. */
export function areaName({ area, region, district }: AreaFigures): string {
  if (area === "country") return words.country;
  return area === "region" ? (region ?? words.no_region) : [district ?? words.no_district, region].filter(Boolean).join(", ");
}

/** Returns the name of PART, with a territory's number if another part has the same name. */
export function partName({ part_level: level, parts }: AreaFigures, part: Part): string {
  if (part.name === null) return level === "region" ? words.no_region : words.no_district;
  return parts.some((other) => other !== part && other.name === part.name) ? withNumber(part.name, part.territory) : part.name;
}
