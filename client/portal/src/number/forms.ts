// SPDX-License-Identifier: Apache-2.0
/** The forms that only a family needs. They are loaded with one import(), so that the position appears without them. A
 * second import() would split the code that they share with the page into more files, and so cost more requests. */
export { FinalDecision, LapseNotice, RecentDecisions } from "../decisions/notices";
export { Link, Section } from "../notifications/section";
export { Attendance } from "../transfer/attendance";
export { TransferList } from "../transfer/list";
export { TransferStep } from "../transfer/step";
export { Wishes } from "../wishes/wishes";
export { ActQuestion } from "./actQuestion";
export { Ended } from "./ended";
export { NotBefore, RestUntil } from "./notBefore";
export { Referral } from "./referral";
export { AddressTask, Tasks } from "./tasks";
