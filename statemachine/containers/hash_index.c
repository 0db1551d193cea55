/* SPDX-License-Identifier: Apache-2.0 */
/* The hash index, implemented as linear hashing with linear probing inside each page. hash_index.h
 * explains pages, lines, tags and home lines.
 *
 * A cell holds the tag (32 bits of the hash) in its upper half, and the record's slot + 1 in its
 * lower half. An empty cell is 0.
 *
 * Invariants:
 * 1. There are 2^level + split pages, where split < 2^level. On average, a page holds at most
 *    PAGE_LOAD_MAX cells. Pages are never merged.
 * 2. The empty cells of a line are at its end. A cell is in its home line or in a later line, and
 *    there is no empty cell between the start of the home line and that cell.
 * 3. The last line of a page is empty, so every search terminates.
 * 4. On average, a page holds at most LINE_LOAD_MAX cells per home line.
 */
#include "statemachine/containers/hash_index.h"

#include "statemachine/base/assert.h"

#define PAGES_SEGMENT_SHIFT 6
#define PAGE_LOAD_MAX       3072 /* Keeps pages at 28 to 84 KiB, so copying one is fast. */
#define LINE                8    /* The number of cells in one cache line. */
#define LINE_LOAD_MAX       7
#define INDEX_TAG           UINT32_C(0x58444e49) /* "INDX" */
#define PAGE_TAG            UINT32_C(0x45474150) /* "PAGE" */
#define CELLS_TAG           UINT32_C(0x4c4c4543) /* "CELL" */

struct page {
    uint64_t *cells;
    /* The number of home lines, which are the cache lines that a hash can map to directly. A few
     * more lines follow them, for cells that overflow the last home lines. */
    uint32_t homes;
    uint32_t count;
    /* True if the cells are used in place in a loaded state image, and so must not be freed. */
    bool is_mapped;
};

static uint64_t cell_of(uint32_t tag, uint32_t slot)
{
    return (uint64_t)tag << 32 | (slot + 1);
}

static uint32_t tag_of(uint64_t cell)
{
    return (uint32_t)(cell >> 32);
}

static uint32_t slot_of(uint64_t cell)
{
    return (uint32_t)cell - 1;
}

/* ---- Lines ---- */

/* Returns the number of used cells in LINE. The code is branchless. */
static uint32_t used_of(const uint64_t *line)
{
    uint32_t used = 0;
#pragma GCC unroll 8
    for (uint32_t i = 0; i < LINE; i++)
        used += line[i] != 0;
    return used;
}

/* Returns a bit mask of the cells in LINE whose tag (32 bits of the hash) equals TAG. The code is
 * branchless. If TAG is 0, empty cells match too. This is harmless: an empty cell yields the slot
 * KZ_NO_SLOT, which the caller takes as the end of the search. */
static uint32_t matches_of(const uint64_t *line, uint32_t tag)
{
    uint32_t matches = 0;
#pragma GCC unroll 8
    for (uint32_t i = 0; i < LINE; i++)
        matches |= (uint32_t)(tag_of(line[i]) == tag) << i;
    return matches;
}

/* ---- Pages ---- */

/* Returns the total number of cache lines in a page: the HOMES lines that a hash can map to, and
 * the overflow lines after them. */
static uint32_t lines_of(uint32_t homes)
{
    return homes + homes / 64 + 3;
}

static uint64_t cells_size(uint32_t homes)
{
    return (uint64_t)lines_of(homes) * LINE * sizeof(uint64_t);
}

static uint64_t *last_line(const struct page *page)
{
    return page->cells + (size_t)(lines_of(page->homes) - 1) * LINE;
}

static uint64_t *home_of(const struct page *page, uint32_t tag)
{
    return page->cells + ((uint64_t)tag * page->homes >> 32) * LINE;
}

/* Returns the line that contains CELL. */
static uint64_t *line_of(const struct page *page, const uint64_t *cell)
{
    return page->cells + (size_t)(cell - page->cells) / LINE * LINE;
}

static struct page *page_at(const struct kz_index *index, uint32_t number)
{
    return kz_table_at(&index->pages, number);
}

static struct page *page_of(const struct kz_index *index, uint32_t tag)
{
    uint32_t mask = (UINT32_C(1) << index->level) - 1;
    uint32_t number = tag & mask;
    return page_at(index, number < index->split ? tag & (2 * mask + 1) : number);
}

static struct page create_page(struct kz_index *index, uint32_t homes)
{
    const struct kz_allocator *allocator = index->pages.allocator;
    uint64_t size = cells_size(homes);

    index->cell_bytes += size;
    return (struct page){allocator->allocate(allocator->context, size), .homes = homes};
}

static void release_page(struct kz_index *index, const struct page *page)
{
    const struct kz_allocator *allocator = index->pages.allocator;
    uint64_t size = cells_size(page->homes);

    if (page->is_mapped) return;
    index->cell_bytes -= size;
    allocator->release(allocator->context, page->cells, size);
}

static void add_page(struct kz_index *index, struct page page)
{
    *page_at(index, kz_table_add(&index->pages)) = page;
}

/* Returns the first cache line with an empty cell, starting at the line that TAG maps to. */
static uint64_t *find_free_line(const struct page *page, uint32_t tag)
{
    uint64_t *line = home_of(page, tag);

    while (line[LINE - 1] != 0)
        line += LINE;
    return line;
}

/* Distributes the cells of the page FROM over the pages TO. A cell goes to TO[1] if its tag has BIT
 * set, and to TO[0] if not. The target pages must be empty and of equal size. USED is zeroed
 * scratch space, with one counter for each cache line of the target pages. Returns false if a
 * target page is too small. */
static bool rehash_cells(const struct page *from, uint32_t bit, struct page to[2], uint8_t *used)
{
    const uint64_t *end = last_line(from);
    uint32_t last = lines_of(to->homes) - 1;

    for (const uint64_t *cell = from->cells; cell < end; cell++) {
        if (*cell == 0) continue;
        uint32_t target = (tag_of(*cell) & bit) != 0;
        uint8_t *line_counts = used + (size_t)target * (last + 1);
        uint32_t line = (uint32_t)((uint64_t)tag_of(*cell) * to->homes >> 32);
        while (line_counts[line] == LINE)
            line++;
        if (line == last) return false;
        to[target].cells[(size_t)line * LINE + line_counts[line]++] = *cell;
        to[target].count++;
    }
    return true;
}

/* Moves the cells of the page FROM into newly allocated OUT_PAGES, and frees FROM. BIT is 0 to move
 * all cells into one page. To split them over two pages, BIT is the bit of the hash that decides
 * between the two. HOMES is the size of a new page, as the number of cache lines that a hash can
 * map to. If the cells do not fit, the function retries with larger pages. */
static void rehash_page(struct kz_index *index, const struct page *from, uint32_t bit,
                        uint32_t homes, struct page out_pages[2])
{
    const struct kz_allocator *allocator = index->pages.allocator;
    unsigned count = bit == 0 ? 1 : 2;

    for (bool done = false; !done; homes += homes / 8 + 1) {
        size_t used_size = (size_t)count * lines_of(homes);
        uint8_t *used = allocator->allocate(allocator->context, used_size);
        for (unsigned i = 0; i < count; i++)
            out_pages[i] = create_page(index, homes);
        done = rehash_cells(from, bit, out_pages, used);
        for (unsigned i = 0; i < count && !done; i++)
            release_page(index, &out_pages[i]);
        allocator->release(allocator->context, used, used_size);
    }
    release_page(index, from);
}

/* Returns how many home lines a page needs for COUNT cells. A home line is a cache line that a hash
 * can map to directly. SPARE adds spare capacity, in sixteenths of COUNT: 8 means 50% more. */
static uint32_t homes_for(uint32_t count, uint32_t spare)
{
    return (uint32_t)((uint64_t)count * (16 + spare) / (16 * LINE_LOAD_MAX)) + 1;
}

static void grow_page(struct kz_index *index, struct page *page)
{
    uint32_t usual = homes_for(page->count, 8);
    uint32_t longer = page->homes + page->homes / 8 + 1;
    struct page pages[2];

    rehash_page(index, page, 0, usual > longer ? usual : longer, pages);
    *page = pages[0];
}

/* Splits the next page into two, using one more bit of the tag.
 *
 * If all pages had the same spare capacity, they would all fill up and grow at about the same time.
 * Successive pages therefore get different amounts. They then grow at different times, and the
 * memory that one page releases can be reused by another.
 */
static void split_page(struct kz_index *index)
{
    uint32_t bit = UINT32_C(1) << index->level;
    struct page *page = page_at(index, index->split);
    struct page pages[2];

    rehash_page(index, page, bit, homes_for(page->count / 2, 1 + index->split % 8), pages);
    *page = pages[0];
    add_page(index, pages[1]);
    index->split++;
    if (index->split == bit) {
        index->level++;
        index->split = 0;
    }
}

/* Looks for a cell that can be moved back into LINE. Returns the first cell in a later line whose
 * hash maps to LINE or to an earlier line, or NULL if there is none. Such a cell exists only if
 * LINE is full. */
static uint64_t *find_displaced(const struct page *page, uint64_t *line)
{
    uint64_t *cell = line + LINE;

    if (line[LINE - 1] == 0) return NULL;
    while (*cell != 0 && home_of(page, tag_of(*cell)) > line)
        cell++;
    return *cell == 0 ? NULL : cell;
}

/* Removes the cell at HOLE. A search stops at an empty cell, so leaving a hole could hide the cells
 * after it. The hole is therefore filled:
 * 1. If a cell overflowed past the hole's cache line, move it back into the hole. Its old position
 *    is the new hole. Repeat this step as long as there is such a cell.
 * 2. Move the last used cell of the hole's cache line into the hole. */
static void remove_cell(const struct page *page, uint64_t *hole)
{
    uint64_t *line = line_of(page, hole);
    uint64_t *displaced;

    while ((displaced = find_displaced(page, line)) != NULL) {
        *hole = *displaced;
        hole = displaced;
        line = line_of(page, hole);
    }
    uint64_t *last = &line[used_of(line) - 1];
    *hole = *last;
    *last = 0;
}

/* ---- Index operations ---- */

void kz_index_init(struct kz_index *index, const struct kz_allocator *allocator)
{
    *index = (struct kz_index){.count = 0};
    kz_table_init(&index->pages, allocator, sizeof(struct page), PAGES_SEGMENT_SHIFT);
    add_page(index, create_page(index, 1));
}

void kz_index_finish(struct kz_index *index)
{
    for (uint32_t i = 0; i < index->pages.used; i++)
        release_page(index, page_at(index, i));
    KZ_ASSERT(index->cell_bytes == 0);
    kz_table_finish(&index->pages);
    *index = (struct kz_index){.pages = index->pages};
}

void kz_index_add(struct kz_index *index, uint64_t hash, uint32_t slot)
{
    uint32_t tag = (uint32_t)hash;
    const struct kz_index_search search = {find_free_line(page_of(index, tag), tag), tag, 0};
    kz_index_add_at(index, &search, slot);
}

void kz_index_add_at(struct kz_index *index, const struct kz_index_search *search, uint32_t slot)
{
    struct page *page = page_of(index, search->tag);
    uint64_t *line = line_of(page, search->line);

    while (page->count >= (uint64_t)page->homes * LINE_LOAD_MAX || line == last_line(page)) {
        grow_page(index, page);
        line = find_free_line(page, search->tag);
    }
    line[used_of(line)] = cell_of(search->tag, slot);
    page->count++;
    index->count++;
    if (index->count > (uint64_t)index->pages.used * PAGE_LOAD_MAX) split_page(index);
}

void kz_index_remove(struct kz_index *index, uint64_t hash, uint32_t slot)
{
    uint64_t cell = cell_of((uint32_t)hash, slot);
    struct page *page = page_of(index, tag_of(cell));
    uint64_t *at = home_of(page, tag_of(cell));

    for (; *at != cell; at++)
        KZ_ASSERT(*at != 0);
    remove_cell(page, at);
    KZ_ASSERT(page->count > 0 && page->count <= index->count);
    page->count--;
    index->count--;
}

void kz_index_prefetch(const struct kz_index *index, uint64_t hash)
{
    const uint64_t *home = home_of(page_of(index, (uint32_t)hash), (uint32_t)hash);

    kz_prefetch(home);
    kz_prefetch(home + LINE);
}

struct kz_index_search kz_index_begin_search(const struct kz_index *index, uint64_t hash)
{
    uint32_t tag = (uint32_t)hash;
    const uint64_t *home = home_of(page_of(index, tag), tag);
    return (struct kz_index_search){home, tag, matches_of(home, tag)};
}

uint32_t kz_index_next(struct kz_index_search *search)
{
    while (search->matches == 0) {
        if (search->line[LINE - 1] == 0) return KZ_NO_SLOT;
        search->line += LINE;
        search->matches = matches_of(search->line, search->tag);
    }
    uint32_t at = (uint32_t)__builtin_ctz(search->matches);
    search->matches &= search->matches - 1;
    return slot_of(search->line[at]);
}

uint64_t kz_index_bytes(const struct kz_index *index)
{
    return kz_table_bytes(&index->pages) + index->cell_bytes;
}

/* ---- State images ---- */

void kz_index_save(const struct kz_index *index, struct kz_image_writer *writer)
{
    const uint32_t header[] = {index->level, index->split, index->count};

    kz_image_write(writer, INDEX_TAG, header, sizeof header);
    for (uint32_t i = 0; i < index->pages.used; i++) {
        const struct page *page = page_at(index, i);
        const uint32_t page_header[] = {page->homes, page->count};
        kz_image_write(writer, PAGE_TAG, page_header, sizeof page_header);
        kz_image_write(writer, CELLS_TAG, page->cells, cells_size(page->homes));
    }
}

enum kz_status kz_index_open(struct kz_index *index, struct kz_image_reader *reader)
{
    const uint32_t *header = kz_image_read(reader, INDEX_TAG, 3 * sizeof *header);
    if (header == NULL) return reader->status;

    kz_index_finish(index); /* Release the empty page that kz_index_init() created. */
    index->level = header[0];
    index->split = header[1];
    index->count = header[2];
    uint32_t pages = (UINT32_C(1) << index->level) + index->split;
    while (index->pages.used < pages) {
        header = kz_image_read(reader, PAGE_TAG, 2 * sizeof *header);
        if (header == NULL) return reader->status;
        uint64_t *cells = kz_image_read(reader, CELLS_TAG, cells_size(header[0]));
        if (cells == NULL) return reader->status;
        add_page(index, (struct page){cells, header[0], header[1], .is_mapped = true});
    }
    return KZ_OK;
}
