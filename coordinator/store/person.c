// SPDX-License-Identifier: MIT
/*
 * The texts by which the name of a person is found and replaced in stored documents. They are compared as texts: this needs no index, and happens when
 * somebody asks what is stored about him, or wants to be forgotten.
 */
#include "coordinator/store/backend.h"

#include "proto/base/json_edit.h"

static const char *const members[PERSON_MEMBERS] = {
	"\"acknowledged_by\":", "\"closed_by\":", "\"reopened_by\":", "\"by\":"};

char *person_text(int i, const char *person)
{
	return json_quote(members[i], person, "");
}
