/* SPDX-License-Identifier: Apache-2.0 */
/* The names in the classifier: their spelling, and the abbreviations around them, such as "с." and
 * "а.о.". All texts are valid UTF-8. */
#ifndef KZ_CLI_TERRITORIES_TOPONYM_H
#define KZ_CLI_TERRITORIES_TOPONYM_H

/* Longer names are cut. They are still too long for the ledger, so they are never written. */
#define KZ_TOPONYM_SIZE 512

struct kz_toponym {
    char name[KZ_TOPONYM_SIZE];  /* Without the affix: "Көктал". */
    char label[KZ_TOPONYM_SIZE]; /* With the affix in full: "Көктал ауылдық округі". */
    const char *type; /* The `type` of the territory that the affix stands for, or NULL. */
    bool is_area;     /* True if the affix is that of a district, an okrug or an administration. */
};

/* Corrects the spacing and the stray letters of the Kazakh or Russian TEXT, and finds its affix. */
void kz_toponym_parse(const char *text, struct kz_toponym *out_toponym);

/* Writes TEXT in lower case, without spaces and punctuation, and with Russian letters for Kazakh
 * ones. Returns OUT. */
const char *kz_toponym_fold(const char *text, char out[static KZ_TOPONYM_SIZE]);

/* Writes the folded name of TEXT without its affix, for comparisons. Returns OUT. */
const char *kz_toponym_key(const char *text, char out[static KZ_TOPONYM_SIZE]);

#endif
