// SPDX-License-Identifier: MIT
#include "tests/whole/last_mile/laws.h"

#include <string.h>

unsigned reading_monitors(const char *text)
{
	unsigned named = 0;

	for (int m = 0; m < MONITORS; m++)
		if (strstr(text, monitor_names[m]))
			named |= BIT(m);
	return named;
}

bool reading_is_about_channel(const char *text)
{
	return strcasestr(text, "channel");
}

bool reading_says_over(const char *text)
{
	static const char *const words[] = {
		" again", " was down", " were down", "closed", "recovered", "over:"};

	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (strcasestr(text, words[i]))
			return true;
	return false;
}

bool reading_alarms(const char *text)
{
	return strstr(text, " down: ") ||
	       (strstr(text, "down in some regions") && strstr(text, "Acknowledge: ")) ||
	       (strstr(text, " is DOWN") && !strstr(text, "Acknowledged") &&
		       !strstr(text, "Action requested"));
}

bool reading_offers(const char *text, char key)
{
	char words[] = "press ?";

	words[strlen("press ")] = key;
	return strcasestr(text, words);
}
