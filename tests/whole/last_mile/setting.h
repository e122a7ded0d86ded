// SPDX-License-Identifier: MIT
/*
 * The configuration of the last mile. One route notifies the chat and whoever is on call, and STEP_S later the backup.
 * Another one sends outages and regional alerts to PagerDuty. yuki and ken swap their roles at HANDOVER_S.
 */
#ifndef QUORATE_TESTS_LAST_MILE_SETTING_H
#define QUORATE_TESTS_LAST_MILE_SETTING_H

#include "tests/whole/world.h"

#define STEP_S        420
#define CUSTOMER      "clinic"
#define TWILIO_TOKEN  "11111111111111111111111111111111"
#define NUMBER_PREFIX "+1555555010" /* followed by the index of the person */
#define DOOR_URL      "https://coordinator.example.net"

enum medium { BY_EMAIL, BY_SMS, BY_PHONE, BY_CHAT, BY_PAGER };

static inline enum way way_of(int person, enum medium medium)
{
	return (enum way)(person * WAY_KEN_EMAIL + (int)medium);
}

/* -1: WAY is that of no person. */
static inline int way_person(enum way way)
{
	return way < WAY_CHAT ? (int)way / WAY_KEN_EMAIL : -1;
}

static inline enum medium way_medium(enum way way)
{
	return way < WAY_CHAT     ? (enum medium)(way % WAY_KEN_EMAIL)
	       : way == WAY_PAGER ? BY_PAGER
				  : BY_CHAT;
}

static inline bool last_mile_is_customers(const struct world *w, int monitor)
{
	return monitor == WIKI && w->with[WITH_CUSTOMER];
}

void last_mile_install(const struct world *w);

#endif
