// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { type ComponentType, render } from "preact";

import { sendKept } from "../data/sending";
import { forgetOldCopies, isOutdated } from "../data/store";
import { forgetTyped } from "../data/typed";
import { ignoreSecondTaps } from "./secondTap";
import { followTranslation } from "./translated";

/** Leaves a page that may show a deleted child. It empties the page first, because the next one can take long. */
function restart(page: HTMLElement): void {
  render(null, page);
  forgetTyped();
  location.replace(`/${language}/`);
}

/** Takes over what build.js wrote into the page's file. */
export function start(Page: ComponentType) {
  const page = document.getElementById("page")!;
  forgetOldCopies();
  if (!IS_STAFF_PAGE) {
    for (const event of ["pageshow", "storage"]) addEventListener(event, () => isOutdated() && restart(page));
    sendKept();
  }
  followTranslation(page);
  ignoreSecondTaps();
  render(<Page />, page);
  if ("serviceWorker" in navigator) navigator.serviceWorker.register("/worker.js").catch(() => {});
}
