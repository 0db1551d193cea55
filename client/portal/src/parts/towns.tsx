// SPDX-License-Identifier: Apache-2.0
/** The choice of a territory: a list in a small installation, and a search in a large one. */
import type { VNode } from "preact";

import type { Town } from "../data/answers";
import { byName } from "../words/names";
import { Choice } from "./choice";
import { Pending } from "./failed";
import { Select } from "./select";
import { marksOf, nameOf, TownSearch, type TownSearchProps } from "./townSearch";

interface TownChooserProps extends TownSearchProps {
  /** Shows a few towns as buttons instead of a drop-down list. */
  buttons?: boolean;
}

export function TownChooser(props: TownChooserProps): VNode | null {
  const { towns, id, label, value, error, buttons, except } = props;
  if (!towns.value) {
    if (value) return null;
    return <Pending {...towns} />;
  }
  if (!towns.few) return <TownSearch {...props} />;

  // A closed town is listed only while it is the chosen one.
  const { few } = towns;
  const offered = towns.value.territories.filter((town) => town.territory !== except && (few.includes(town) || town.territory === value));
  if (buttons) offered.sort((a, b) => byName(a.name, b.name));
  const hasNamesake = (town: Town) => offered.some((other) => other !== town && other.name === town.name);
  const options = offered.map((town) => ({ value: town.territory, label: hasNamesake(town) ? [nameOf(town), ...marksOf(town)].join(", ") : town.name }));
  const find = (number?: number) => offered.find(({ territory }) => territory === number);
  const field = { id, label, error, options, value: find(value)?.territory, onChange: (number: number) => props.onChange(number, find(number)!) };
  return buttons ? <Choice {...field} wide rows={offered.some(hasNamesake)} /> : <Select {...field} />;
}
