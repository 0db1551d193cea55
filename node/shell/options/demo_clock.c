/* SPDX-License-Identifier: Apache-2.0 */
/* The clock of --demo-clock, which gives entries their timestamps and runs faster than real
 * time. */
#include "node/shell/options/options.h"

#include "client/common/process/option_parser.h"
#include "statemachine/record/date.h"

#include <string.h>
#include <time.h>

#define DAY_MS 86400000

/* Parses an ISO 8601 instant such as "2021-06-09T17:00:00+06:00". Seconds and milliseconds are
 * optional, and the offset may be Z. Returns the text after it, or NULL if it is malformed. */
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
    long offset_s = parts.tm_gmtoff; /* timegm() overwrites the offset. */
    *out_ms = ((int64_t)timegm(&parts) - offset_s) * 1000 + milliseconds;
    return parts.tm_mday == day ? text : NULL; /* Reject a day such as 31 June. */
}

/* Returns true for an instant in the range of dates that the rules allow. This prevents overflow in
 * kz_demo_clock_at(), because 200 years at the highest rate are less than 2^60 ms. */
static bool is_in_range(int64_t instant_ms)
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
    if (!is_in_range(clock.instant_ms) || !is_in_range(clock.anchor_ms)) return false;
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
