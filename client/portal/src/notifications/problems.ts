// SPDX-License-Identifier: Apache-2.0
/** What a family reads when a request to the notifier fails. */
import { telling } from "words/addresses";

import type { Problem } from "../data/ask";

export const explain = (problem: Problem): string => (problem.status >= 500 ? telling.down : problem.title);
