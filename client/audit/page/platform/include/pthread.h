/* SPDX-License-Identifier: Apache-2.0 */
/* POSIX threads for a module that has only one. No thread can be started, so callers do the work
 * themselves, locks have no effect, and waiting is a bug. */
#ifndef KZ_PAGE_PLATFORM_PTHREAD_H
#define KZ_PAGE_PLATFORM_PTHREAD_H

#include <errno.h>
#include <stdlib.h>
#include <sys/types.h>

#define pthread_create(thread, attributes, run, argument) ((void)(thread), (void)(run), EAGAIN)
#define pthread_join(thread, result)                      (abort(), 0)
#define pthread_mutex_init(mutex, attributes)             ((void)(mutex), 0)
#define pthread_mutex_destroy(mutex)                      ((void)(mutex), 0)
#define pthread_mutex_lock(mutex)                         ((void)(mutex), 0)
#define pthread_mutex_unlock(mutex)                       ((void)(mutex), 0)
#define pthread_cond_init(condition, attributes)          ((void)(condition), 0)
#define pthread_cond_destroy(condition)                   ((void)(condition), 0)
#define pthread_cond_broadcast(condition)                 ((void)(condition), 0)
#define pthread_cond_wait(condition, mutex)               (abort(), 0)

#endif
