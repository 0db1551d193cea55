// SPDX-License-Identifier: Apache-2.0
/** A kindergarten's legal name and its groups, as far as it has published them (R54). */
import type { VNode } from "preact";
import { kind as kinds, profile as profiles } from "words";
import { about } from "words/families";

import type { Group, Kind, Kindergarten } from "../data/answers";
import { wholeNameOf } from "../data/sections";
import { t } from "../words/say";

interface AboutProps {
  kindergarten: Kindergarten;
  /** Restricts the groups to those that a child of this queue could join. */
  queue?: { birth_year: number; kind: Kind };
}

function describe({ name, birth_year: year, kind, profile, taught_in: language, capacity }: Group): string {
  const facts = [
    year && t(about.born, { year: String(year) }),
    kind === "correctional" && kinds[kind],
    profile && profiles[profile],
    language?.name,
    capacity && t(about.capacity, { n: capacity }),
  ].filter(Boolean);
  return [name, facts.length > 0 && `(${facts.join(", ")})`].filter(Boolean).join(" ");
}

export function About({ kindergarten, queue }: AboutProps): VNode {
  const { legal_name: legalName, groups = [] } = kindergarten;
  const fits = ({ birth_year: year, kind }: Group) =>
    !queue || ((year ?? queue.birth_year) === queue.birth_year && (kind ?? queue.kind) === queue.kind);
  const shown = groups.filter(fits).map(describe).filter(Boolean);
  return (
    <>
      {legalName && legalName !== wholeNameOf(kindergarten) && <p class="quiet about">{legalName}</p>}
      {shown.length > 0 && <p class="quiet about">{t(about.groups, { names: shown.join("; ") })}</p>}
    </>
  );
}
