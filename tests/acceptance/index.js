// SPDX-License-Identifier: Apache-2.0
/* One story of one town, in this order. */
import "./beginning.js";
import "./office.js";
import "./paper.js";
import "./check.js";
import "./past.js";
