// SPDX-License-Identifier: Apache-2.0
/** Loads the demonstration's banner. build.js bundles it separately, so that it adds no weight to real portals. */
import { language } from "calendar";
import { useEffect } from "preact/hooks";

import type { Territory } from "../data/answers";
import { useConfig } from "../data/config";
import type * as Banner from "./banner";

/** All calls wait for one promise, because separate imports can resolve in any order. */
let banner: Promise<typeof Banner> | undefined;

export function useDemoBanner(town?: Territory): void {
  const isDemo = useConfig()?.demo;
  useEffect(() => {
    if (isDemo) (banner ??= import(`/${language}/demo.js`)).then(({ show }) => show(town), () => {});
  }, [isDemo, town]);
}
