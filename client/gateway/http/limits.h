/* SPDX-License-Identifier: Apache-2.0 */
/* What the gateway bears from outside. */
#ifndef KZ_HTTP_LIMITS_H
#define KZ_HTTP_LIMITS_H

#define KZ_HTTP_HEAD_SIZE_MAX 8192 /* of a request's first line and headers */
#define KZ_HTTP_BODY_SIZE_MAX 65536
#define KZ_HTTP_HEADERS_MAX   64

#define KZ_HTTP_HEAD_MS  5000  /* from the first byte of a request to the end of its head */
#define KZ_HTTP_BODY_MS  10000 /* from there to the end of its body */
#define KZ_HTTP_IDLE_MS  30000 /* between two requests */
#define KZ_HTTP_WRITE_MS 30000 /* until an answer has been taken */
#define KZ_HTTP_PART_MS  1000  /* for the client to close behind the last answer */

#define KZ_HTTP_CONNECTIONS_MAX  10000
#define KZ_HTTP_PER_ADDRESS_MAX  256 /* but for the machine itself: a proxy may stand there */
#define KZ_HTTP_LISTENERS_MAX    5000
#define KZ_HTTP_QUEUED_BYTES_MAX 262144 /* that a listener has not taken yet */
#define KZ_HTTP_BACKLOG          4096 /* families who connect in the same moment; Linux's own bound */

#endif
