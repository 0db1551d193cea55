// SPDX-License-Identifier: Apache-2.0
/** build.js defines it, so that a staff page's script omits what only families need. */
declare const IS_STAFF_PAGE: boolean;
