# SPDX-License-Identifier: Apache-2.0
kz_library(kz_cli
    connect.c line_input.c node_config.c output.c query.c refusal_explanation.c result_json.c subcommands.c
    arguments/completion.c arguments/global_options.c arguments/help.c arguments/parameters.c arguments/parser.c
    arguments/suggest.c arguments/values.c arguments/when_option.c
    commands/actor.c commands/application.c commands/bulk_load.c commands/bulk_load_duplicates.c
    commands/bulk_load_report.c commands/checkpoint.c commands/clock.c commands/close_register.c commands/cluster.c
    commands/endpoints.c commands/kindergarten.c commands/member.c commands/member_common.c commands/member_replace.c
    commands/queue.c commands/request_status.c commands/restore.c commands/single_administrator_warning.c
    commands/snapshot.c commands/submit_entry.c commands/territory.c commands/watch.c
    LINKS kezek_client kz_protocol kz_trust kz_json kz_proof kz_backup kz_process)
kz_program(kezek main.c LINKS kz_cli)
install(TARGETS kezek)
kz_manual(kezek 1)

install(FILES completion/kezek.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
    RENAME kezek)
install(FILES completion/_kezek DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions)
install(FILES completion/kezek.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
