// SPDX-License-Identifier: Apache-2.0
/** The forms of the steps after the code. They are loaded with one import(), so that the code appears without them. */
export { Section } from "../notifications/section";
export { Wishes } from "../wishes/wishes";
