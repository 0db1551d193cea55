// SPDX-License-Identifier: Apache-2.0
/** Lets the step of the letters outlast a reload. The tab's history entry refers to the chosen file, which is then read again, so
 * the browser stores none of the register's names. */

interface Marked {
  letters?: { territory: number; file: File };
}

/** Records that the page shows the letters of a file. Without LETTERS, it records that it does not. */
export const markLetters = (letters?: Marked["letters"]): void => history.replaceState({ letters } satisfies Marked, "");

/** Returns the file whose letters were shown when the page was reloaded. Each reload returns it once. */
export function takeReloadedFile(territory: number): File | undefined {
  const { letters } = (history.state ?? {}) as Marked;
  const [navigation] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  markLetters();
  // A link to the same address keeps the entry too, but asks for a new start.
  return letters?.territory === territory && navigation?.type === "reload" ? letters.file : undefined;
}
