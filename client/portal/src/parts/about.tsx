// SPDX-License-Identifier: Apache-2.0
/** A kindergarten's legal name and its groups, as far as it has published them (R54). */
import type { VNode } from "preact";
import { kind as kinds, speech } from "words";
import { about } from "words/families";

import type { Group, Kind, Kindergarten } from "../data/answers";
import { t } from "../words/say";

interface AboutProps {
  kindergarten: Kindergarten;
  /** Restricts the groups to those that a child of this queue could join. */
  queue?: { birth_year: number; kind: Kind };
}

function describe({ name, birth_year: year, kind, language, capacity }: Group): string {
  const facts = [
    year && t(about.born, { year: String(year) }),
    kind === "correctional" && kinds[kind],
    language && speech[language],
    capacity && t(about.capacity, { n: capacity }),
  ].filter(Boolean);
  return [name, facts.length > 0 && `(${facts.join(", ")})`].filter(Boolean).join(" ");
}

export function About({ kindergarten: { name, legal_name: legalName, groups = [] }, queue }: AboutProps): VNode {
  const fits = ({ birth_year: year, kind }: Group) =>
    !queue || ((year ?? queue.birth_year) === queue.birth_year && (kind ?? queue.kind) === queue.kind);
  const shown = groups.filter(fits).map(describe).filter(Boolean);
  return (
    <>
      {legalName && legalName !== name && <p class="quiet about">{legalName}</p>}
      {shown.length > 0 && <p class="quiet about">{t(about.groups, { names: shown.join("; ") })}</p>}
    </>
  );
}
