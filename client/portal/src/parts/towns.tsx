// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { frame } from "words";

import type { Territory } from "../data/answers";
import { townsOffered } from "../data/territories";
import { Select } from "./select";

interface TownsProps {
  towns: Territory[];
  /** The one that is shown. */
  town?: Territory;
  /** The page that each town has: /kk/PAGE/1. */
  page: string;
  onTown: (territory: number) => void;
}

/** Where there are other towns: the way to theirs. */
export function Towns({ towns, town, page, onTown }: TownsProps) {
  const offered = townsOffered(towns, town);
  if (offered.length === (town ? 1 : 0)) return null;
  return (
    <Select
      id="town"
      label={frame.town}
      value={town?.territory}
      options={offered.map(({ territory, name }) => ({ value: territory, label: name }))}
      onChange={(territory) => {
        history.replaceState(null, "", `/${language}/${page}/${territory}`);
        onTown(territory);
      }}
    />
  );
}
