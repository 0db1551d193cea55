// SPDX-License-Identifier: Apache-2.0
import { places } from "words";

import type { Application } from "../data/answers";

/** Says what a family that has not been called gives up by taking an open place. */
export const describeTaking = ({ family }: Application): string =>
  family?.twins?.length ? `${places.ends_wait} ${places.one_twin}` : places.ends_wait;
