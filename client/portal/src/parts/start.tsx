// SPDX-License-Identifier: Apache-2.0
import { type ComponentType, render } from "preact";

import { sendKept } from "../data/sending";
import { forgetOldCopies } from "../data/store";
import { ignoreSecondTaps } from "./secondTap";
import { followTranslation } from "./translated";

/** Takes over what build.js wrote into the page's file. */
export function start(Page: ComponentType) {
  const page = document.getElementById("page")!;
  forgetOldCopies();
  if (!IS_STAFF_PAGE) sendKept();
  followTranslation(page);
  ignoreSecondTaps();
  render(<Page />, page);
  if ("serviceWorker" in navigator) navigator.serviceWorker.register("/worker.js").catch(() => {});
}
