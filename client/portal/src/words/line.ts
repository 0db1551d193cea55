// SPDX-License-Identifier: Apache-2.0
/** Returns TEXT as a reader would type it again: with composed letters, single ordinary spaces, and none of the
 * invisible characters that come with pasted text. Those go first, because they can separate a letter from its mark. */
export const oneLine = (text: string): string =>
  text.replace(/[\p{Cf}\p{DI}]/gu, "").normalize().replace(/[\s\p{Cc}\u2800]+/gu, " ").trim();
