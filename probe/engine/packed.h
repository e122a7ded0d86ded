// SPDX-License-Identifier: MIT
/*
 * Stores a mostly empty struct as a list of the words that differ from a reference struct.
 * Pointers are copied as they are. What they point to belongs to the owner of the packed form,
 * until the struct is unpacked.
 */
#ifndef QUORATE_PROBE_PACKED_H
#define QUORATE_PROBE_PACKED_H

#include <stddef.h>
#include <stdint.h>

/* Packs OBJECT, compared with USUAL. Both have SIZE_BYTES, a multiple of 4. The caller frees the
 * result. */
uint32_t *packed_new(const void *object, const void *usual, size_t size_bytes);
/* Restores the object to OUT. USUAL has to be the one that it was packed with. */
void packed_open(const uint32_t *packed, const void *usual, size_t size_bytes, void *out);

#endif
