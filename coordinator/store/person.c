// SPDX-License-Identifier: MIT
/*
 * The JSON keys by which a person's name is found and replaced in stored documents. A plain text
 * search needs no index, and runs only for a request to export or erase personal data.
 */
#include "coordinator/store/backend.h"

#include "proto/base/json_edit.h"

static const char *const members[PERSON_MEMBERS] = {
	"\"acknowledged_by\":", "\"closed_by\":", "\"reopened_by\":", "\"by\":"};

char *person_text(int i, const char *person)
{
	return json_quote(members[i], person, "");
}
