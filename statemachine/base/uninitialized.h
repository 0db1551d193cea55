/* SPDX-License-Identifier: Apache-2.0 */
/* The attribute that exempts a local variable from being zeroed in a release build. */
#ifndef KZ_BASE_UNINITIALIZED_H
#define KZ_BASE_UNINITIALIZED_H

/* Use it only for a large variable on the path of every entry, where a profile shows the cost,
 * and only if the code reads no more of it than it has written. */
#define KZ_UNINITIALIZED __attribute__((uninitialized))

#endif
