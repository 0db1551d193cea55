/* SPDX-License-Identifier: Apache-2.0 */
/* The severity of a log event. It has a header of its own, because libraries such as the node's
 * core and the mirror produce log events but must not write them. */
#ifndef KZ_PROCESS_LOGGER_LEVEL_H
#define KZ_PROCESS_LOGGER_LEVEL_H

enum kz_logger_level { KZ_LEVEL_INFO, KZ_LEVEL_WARNING, KZ_LEVEL_ERROR };

#endif
