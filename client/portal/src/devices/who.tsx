// SPDX-License-Identifier: Apache-2.0
import type { JSX } from "preact";
import { allow, role as roles } from "words/staff";

import { fullName } from "../data/territories";
import { withNumber } from "../words/names";
import { begin } from "../words/say";
import type { Device } from "./answers";

type Holder = Pick<Device, "role" | "territory" | "kindergarten" | "kindergarten_name" | "section" | "territory_name" | "district" | "region" | "territory_ambiguous">;

/** Names the holder of a device: the kindergarten or else the role, and the territory. A number replaces a missing name. */
export function Who({ holder }: { holder: Holder }): JSX.Element {
  const { role, kindergarten, kindergarten_name, section } = holder;
  return (
    <>
      <b>{section?.name ?? kindergarten_name ?? `${begin(roles[role])}${kindergarten ? ` (${kindergarten})` : ""}`}</b>
      <Where holder={holder} />
    </>
  );
}

export function Where({ holder }: { holder: Holder }): JSX.Element {
  const { territory, territory_name, territory_ambiguous } = holder;
  const name = territory_name && territory_ambiguous ? withNumber(territory_name, territory) : territory_name;
  return <p class="quiet">{territory ? fullName(name ?? `(${territory})`, holder) : begin(allow.everywhere)}</p>;
}
