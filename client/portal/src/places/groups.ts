// SPDX-License-Identifier: Apache-2.0
/** Names a section below the name of its kindergarten. */
import { filtering } from "words/families";

import type { Kindergarten } from "../data/answers";
import { begin, t } from "../words/say";

export const nameGroups = (section: Kindergarten): string => begin(t(filtering.groups, { language: section.taught_in![0].name }));
