// SPDX-License-Identifier: Apache-2.0
/* The first part of the story, from an application to a place, and a new town's first administrator.
 * `ops/test` runs only this part. */
import "./families.js";
import "./staff.js";
import "./places.js";
import "./invitation.js";
