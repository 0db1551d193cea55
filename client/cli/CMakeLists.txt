# SPDX-License-Identifier: Apache-2.0
kz_library(kz_cli
    connection_and_errors.c line_input.c output.c query.c restore_config_update.c result_json.c
    cluster_choice.c file_input.c subcommands.c voter_history_watch.c
    actors/activity.c actors/actors.c actors/add.c actors/list.c actors/revoke.c actors/section_warning.c actors/set.c
    actors/single_administrator_warning.c
    arguments/completion.c arguments/global_options.c arguments/help.c arguments/parameter_help.c arguments/parser.c
    arguments/parameter_texts.c arguments/suggest.c arguments/values.c arguments/when_option.c
    commands/bulk_load.c commands/bulk_load_check.c commands/bulk_load_order.c commands/bulk_load_report.c
    commands/checkpoint.c
    commands/clock_show_and_accept.c commands/duplicate_refusal_explanation.c
    commands/key_and_cluster_describe.c commands/kindergarten_listing.c commands/member.c commands/member_common.c
    commands/member_replace.c commands/queue_and_place_listing.c commands/register_closure_prompt.c
    commands/request_status.c commands/restore.c commands/restore_point.c commands/show_and_position.c
    commands/snapshot_save_and_status.c commands/submit_entry.c commands/territory_listing.c commands/watch.c
    commands/closure_report.c commands/free_places.c commands/pseudonyms_accept.c commands/revocation.c
    commands/application_list.c commands/calendar_listing.c commands/section_report.c
    commands/children.c commands/details.c commands/twin_warnings.c
    endpoints/endpoint_set.c endpoints/health_and_status.c endpoints/member_discovery.c
    territories/classifier.c territories/csv_reader.c territories/import.c territories/import_matching.c
    territories/import_writer.c territories/kato_details.c territories/open.c territories/stored_territory.c
    territories/toponym.c
    LINKS kezek_client kz_protocol kz_trust kz_json kz_proof kz_history kz_backup kz_process)
kz_program(kezek main.c LINKS kz_cli)
install(TARGETS kezek)
kz_manual(kezek 1)

install(FILES completion/kezek.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
    RENAME kezek)
install(FILES completion/_kezek DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions)
install(FILES completion/kezek.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
