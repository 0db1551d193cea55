/* SPDX-License-Identifier: Apache-2.0 */
/* The wall clock that stamps entries. In a demonstration it runs faster than the world's. */
#include "node/shell/options/options.h"

#include "statemachine/record/date.h"

#include <string.h>
#include <time.h>

#define DAY_MS 86400000

/* Reads an ISO 8601 instant, "2021-06-09T17:00:00+06:00" or with Z, seconds and milliseconds
 * optional. Returns: what follows; NULL when there is none. */
static const char *parse_instant(const char *text, int64_t *out_ms)
{
    struct tm parts = {.tm_sec = 0};
    int milliseconds = 0;
    int size = 0;

    text = strptime(text, "%Y-%m-%dT%H:%M", &parts);
    if (text != NULL && *text == ':') text = strptime(text, ":%S", &parts);
    if (text != NULL && sscanf(text, ".%3d%n", &milliseconds, &size) == 1) text += size;
    if (text != NULL) text = strptime(text, "%z", &parts);
    if (text == NULL) return NULL;
    int day = parts.tm_mday;
    long offset_s = parts.tm_gmtoff; /* timegm() forgets it */
    *out_ms = ((int64_t)timegm(&parts) - offset_s) * 1000 + milliseconds;
    return parts.tm_mday == day ? text : NULL; /* no 31 June */
}

/* Keeps kz_demo_clock_at() far from overflow: 200 years at the highest rate are under 2^60 ms. */
static bool is_of_the_rules(int64_t instant_ms)
{
    return instant_ms >= (int64_t)KZ_DATE_MIN * DAY_MS &&
           instant_ms < (int64_t)(KZ_DATE_MAX + 1) * DAY_MS;
}

bool kz_demo_clock_parse(const char *text, struct kz_demo_clock *out_clock)
{
    struct kz_demo_clock clock = {.demo = true};
    uint64_t rate;

    text = parse_instant(text, &clock.instant_ms);
    if (text == NULL || *text != ',') return false;
    size_t size = strcspn(text + 1, ",");
    if (!kz_number_parse(text + 1, size, 1, KZ_DEMO_RATE_MAX, &rate)) return false;
    text += 1 + size;
    if (*text != ',') return false;
    text = parse_instant(text + 1, &clock.anchor_ms);
    if (text == NULL || *text != '\0') return false;
    if (!is_of_the_rules(clock.instant_ms) || !is_of_the_rules(clock.anchor_ms)) return false;
    clock.rate = (uint32_t)rate;
    *out_clock = clock;
    return true;
}

int64_t kz_demo_clock_at(const struct kz_demo_clock *clock, int64_t real_us)
{
    if (!clock->demo) return real_us / 1000;
    return clock->instant_ms + (real_us - clock->anchor_ms * 1000) / 1000 * clock->rate +
           (real_us - clock->anchor_ms * 1000) % 1000 * clock->rate / 1000;
}
