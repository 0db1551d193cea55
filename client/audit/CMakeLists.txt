# SPDX-License-Identifier: Apache-2.0
kz_program(kezek-audit
    author_counts.c author_scan.c change_index_builder.c checkpoint_checks.c errors.c line_reader.c main.c open_ledger.c options.c
    overtaking_explanation.c read_ahead.c replay.c saved_proof_comparison.c saved_text.c signature_verification.c
    statement_lines.c time_to_index.c verdict.c verification.c verification_statement.c witness_statement.c witnessed_note.c
    copy_access.c output_file.c result_finder.c state_at_time.c commands/pack.c
    commands/application_table.c commands/attendance.c commands/bootstrap_cluster.c commands/check_proof.c
    commands/compare.c commands/digest.c commands/entry_listing.c commands/explain.c commands/export.c
    commands/findings.c commands/follow.c commands/import.c commands/merkle_root.c commands/positions.c commands/proof.c
    commands/overview.c commands/query.c commands/report.c commands/verify.c
    commands/fetch.c fetch/download.c fetch/portal_client.c fetch/staff_token.c
    LINKS kz_cli kz_statemachine kz_proof kz_backup kz_json kz_crypto kz_history kz_catalogue kz_report kz_mirror
          kz_listing kz_overview PkgConfig::libcurl Threads::Threads)
install(TARGETS kezek-audit RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
kz_manual(kezek-audit 1)
add_subdirectory(page)
