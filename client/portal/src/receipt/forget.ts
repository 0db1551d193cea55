// SPDX-License-Identifier: Apache-2.0
/** Removes a child from this phone. Only the family's own request does so: an enrolled child still needs its code. */
import { allChildren, type Child } from "../data/children";
import { forgetPushToken, pushTokenOf } from "../data/pushTokens";
import { discardAll } from "../data/sending";
import { countDeletion, keep } from "../data/store";

/** Deletes the code, and stops this browser's notifications about the child. The request is a beacon, so it outlasts the
 * page, and a slow or missing network delays nothing. */
export async function forgetChild({ application, code }: Child): Promise<void> {
  keep("children", allChildren().filter((child) => child.application !== application));
  discardAll(application, code);
  countDeletion();
  try {
    sessionStorage.removeItem("kezek.typed/apply");
  } catch {
    // The form could not keep its identity number either.
  }
  const saved = await pushTokenOf(application);
  if (saved) navigator.sendBeacon?.(`/api/v1/applications/${application}/addresses/unsubscribe?token=${saved.token}`);
  await forgetPushToken(application);
}
