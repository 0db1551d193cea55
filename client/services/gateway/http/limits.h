/* SPDX-License-Identifier: Apache-2.0 */
/* The HTTP server's limits on request sizes, timeouts and connections. */
#ifndef KZ_HTTP_LIMITS_H
#define KZ_HTTP_LIMITS_H

/* The maximum size of a request's head, which is its request line and headers, in bytes. */
#define KZ_HTTP_HEAD_SIZE_MAX 8192
#define KZ_HTTP_BODY_SIZE_MAX 65536
#define KZ_HTTP_HEADERS_MAX   64

/* The timeout from the first byte of a request to the end of its headers. */
#define KZ_HTTP_HEAD_MS 5000
/* The timeout from the end of the headers to the end of the body. */
#define KZ_HTTP_BODY_MS   10000
#define KZ_HTTP_IDLE_MS   30000 /* The timeout between two requests. */
#define KZ_HTTP_WRITE_MS  30000 /* The timeout for sending a response. */
#define KZ_HTTP_LINGER_MS 1000  /* The time for the client to close after the last response. */

/* A client that has waited this long for its turn gets older data, which is cheaper. */
#define KZ_HTTP_DELAYED_MS 250

/* The bytes of bodies that wait for their turn, of pipelined requests and of unsent responses. */
#define KZ_HTTP_BUFFERS_SIZE_MAX (64u << 20)
/* The bytes that handlers hold for the bodies of requests in progress. */
#define KZ_HTTP_PARSED_SIZE_MAX (64u << 20)
/* A request that holds more than KZ_HTTP_PARSED_SMALL_SIZE of them, such as a batch of an import,
 * must leave KZ_HTTP_PARSED_RESERVE_SIZE for the small requests of families. */
#define KZ_HTTP_PARSED_SMALL_SIZE   (64u << 10)
#define KZ_HTTP_PARSED_RESERVE_SIZE (4u << 20)

#define KZ_HTTP_DIRECT_CONNECTIONS_DEFAULT 256 /* For one address that uses no proxy. */

#define KZ_HTTP_CONNECTIONS_MAX 10000 /* Event streams are counted separately. */
#define KZ_HTTP_LISTENERS_MAX   5000
/* An event stream is closed if more than this many bytes are waiting to be sent. */
#define KZ_HTTP_QUEUED_BYTES_MAX 262144
/* The listen() backlog, for many families that connect at once. It is Linux's default maximum. */
#define KZ_HTTP_BACKLOG 4096

#endif
