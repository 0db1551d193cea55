/* SPDX-License-Identifier: Apache-2.0 */
/* The severity of a log event. It is separate from logger.h so that libraries, such as the node's
 * core, can use it. They pass their log events to the program and must not call the logger
 * themselves. */
#ifndef KZ_PROCESS_LOGGER_LEVEL_H
#define KZ_PROCESS_LOGGER_LEVEL_H

enum kz_logger_level { KZ_LEVEL_INFO, KZ_LEVEL_WARNING, KZ_LEVEL_ERROR };

#endif
