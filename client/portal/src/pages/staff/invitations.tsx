// SPDX-License-Identifier: Apache-2.0
/** The earlier address of the invitations, which are now part of the page of devices. */
export { Page, title } from "./allow";
