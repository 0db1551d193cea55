/* SPDX-License-Identifier: Apache-2.0 */
/* The descriptions of the subcommands' parameters. */
#ifndef KZ_CLI_PARAMETER_TEXTS_H
#define KZ_CLI_PARAMETER_TEXTS_H

struct kz_parameter_text {
    const char *name; /* The parameter's name, with underscores: "birth_year". */
    const char *help; /* The meaning, the unit or format, and the default if there is one. */
    /* The placeholder for the value in the help, NULL to derive it from the field's type, or "" if
     * the option takes no value. */
    const char *value;
};

/* Returns the text for the parameter NAME of the subcommand COMMAND, or NULL if there is none. */
const struct kz_parameter_text *kz_parameter_text_find(const char *command, const char *name);

#endif
