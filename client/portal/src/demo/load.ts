// SPDX-License-Identifier: Apache-2.0
/** Loads the demonstration's banner. build.js bundles it separately, so that it adds no weight to real portals. */
import { language } from "calendar";
import { useEffect } from "preact/hooks";

import type { Territory } from "../data/answers";
import { useConfig } from "../data/config";
import type * as Banner from "./banner";

export function useDemoBanner(town?: Territory): void {
  const isDemo = useConfig()?.demo;
  useEffect(() => {
    if (isDemo) import(`/${language}/demo.js`).then(({ show }: typeof Banner) => show(town), () => {});
  }, [isDemo, town]);
}
