/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the sd_notify(3) protocol with a datagram socket, without libsystemd. */
#include "node/shell/admin/systemd.h"

#include "client/common/process/logger.h"

#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define WAIT_MAX_S 10

/* Sends STATE to systemd. Returns false if it should be sent again, because systemd's queue is full
 * or the process is out of file descriptors or memory. */
static bool notify(const char *state)
{
    const char *path = getenv("NOTIFY_SOCKET");
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    size_t size = path == NULL ? 0 : strlen(path);

    if (size == 0 || size >= sizeof address.sun_path) return true;
    memcpy(address.sun_path, path, size);
    if (path[0] == '@') address.sun_path[0] = '\0';

    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) return false;
    socklen_t address_size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + size);
    bool is_sent = sendto(fd, state, strlen(state), MSG_NOSIGNAL, (const struct sockaddr *)&address,
                          address_size) >= 0;
    bool is_full = !is_sent && (errno == EAGAIN || errno == ENOBUFS || errno == ENOMEM);
    if (!is_sent && !is_full) kz_logger_write(KZ_LEVEL_WARNING, "notify_failed socket=%s", path);
    close(fd);
    return !is_full;
}

void kz_systemd_notify(struct kz_systemd *systemd, const struct kz_health *health, bool has_applied)
{
    char text[sizeof systemd->last_message];

    systemd->waited_s += has_applied && !health->ready;
    bool has_started = health->ready || systemd->is_new || systemd->waited_s > WAIT_MAX_S;
    (void)snprintf(text, sizeof text, "%sSTATUS=%s\n", has_started ? "READY=1\n" : "",
                   health->text);
    if (strcmp(text, systemd->last_message) != 0 && notify(text))
        memcpy(systemd->last_message, text, sizeof text);
}

void kz_systemd_notify_stopping(void)
{
    (void)notify("STOPPING=1");
}

void kz_systemd_notify_exit(const char *reason)
{
    char text[KZ_HEALTH_SIZE_MAX + sizeof "STATUS="];

    (void)snprintf(text, sizeof text, "STATUS=%s", reason);
    (void)notify(text);
}
