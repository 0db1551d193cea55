# SPDX-License-Identifier: Apache-2.0
kz_library(kz_notifier
    change_feed.c command.c mail_command.c metrics.c process.c push_key_check.c restored_store.c
    subscription_check.c territory_pass.c
    channels/external_program.c channels/mail.c channels/mail_format.c channels/mail_login.c channels/mail_reply.c
    channels/mail_session.c channels/mail_threads.c channels/push_services.c channels/web_push.c
    contacts/contact_store.c contacts/retention.c contacts/staff_log.c contacts/stored_numbers.c contacts/typed_text.c
    content/cause.c content/due_notification.c content/notification.c content/place_name.c content/recipient.c
    content/subscription.c content/templates.c content/transitions.c
    dispatch/dispatcher.c dispatch/examination.c dispatch/jobs.c dispatch/sending.c
    pacing/outbox.c pacing/pause.c pacing/allowance.c
    requests/contacts.c requests/decisions.c requests/handler.c requests/mask.c requests/reminders.c requests/request.c
    requests/responses.c requests/retry.c requests/stored.c requests/subscriptions.c
    requests/unreached.c
    store/database.c store/database_file.c store/database_schema.c store/decisions.c store/disk_probe.c store/store_v1.c
    store/done_requests.c store/subscription_rows.c store/subscription_store.c
    LINKS kz_services kz_report kezek_client_uv PkgConfig::sqlite3)
