# SPDX-License-Identifier: Apache-2.0
kz_library(kz_statemachine
    supported_version.c machine_memory.c application_numbers.c lookup.c digest.c calendar.c deduplication.c prefetch.c
    queues.c places.c preferences.c calling_order.c applications.c bulletins.c wishes.c claims.c actors.c permission.c
    territories.c kindergartens.c schedule.c machine.c queries.c
    LINKS kz_record kz_containers kz_image)
