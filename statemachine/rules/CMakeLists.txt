# SPDX-License-Identifier: Apache-2.0
kz_library(kz_statemachine
    version.c memory.c numbers.c directory.c digest.c calendar.c requests.c prefetch.c queues.c places.c plans.c turns.c
    applications.c bulletins.c wishes.c claims.c actors.c permission.c territories.c kindergartens.c clockwork.c machine.c
    questions.c
    LINKS kz_record kz_queue kz_image)
