// SPDX-License-Identifier: MIT
/*
 * The client library of PostgreSQL, which is loaded when the first store on PostgreSQL is opened. A
 * coordinator on SQLite neither needs nor loads it. Its functions are called as libpq.PQfinish(…).
 */
#ifndef QUORATE_STORE_LIBPQ_H
#define QUORATE_STORE_LIBPQ_H

#include "quorate/attr.h"

#include <libpq-fe.h>
#include <stddef.h>

#define LIBPQ_FUNCTIONS(X)                                                                         \
	X(PQbackendPID)                                                                            \
	X(PQclear)                                                                                 \
	X(PQcmdTuples)                                                                             \
	X(PQconnectdbParams)                                                                       \
	X(PQconninfoFree)                                                                          \
	X(PQconninfoParse)                                                                         \
	X(PQconsumeInput)                                                                          \
	X(PQenterPipelineMode)                                                                     \
	X(PQerrorMessage)                                                                          \
	X(PQexitPipelineMode)                                                                      \
	X(PQfinish)                                                                                \
	X(PQflush)                                                                                 \
	X(PQfreemem)                                                                               \
	X(PQgetisnull)                                                                             \
	X(PQgetlength)                                                                             \
	X(PQgetResult)                                                                             \
	X(PQgetvalue)                                                                              \
	X(PQisBusy)                                                                                \
	X(PQntuples)                                                                               \
	X(PQpipelineSync)                                                                          \
	X(PQputCopyData)                                                                           \
	X(PQputCopyEnd)                                                                            \
	X(PQresultErrorField)                                                                      \
	X(PQresultErrorMessage)                                                                    \
	X(PQresultStatus)                                                                          \
	X(PQsendPrepare)                                                                           \
	X(PQsendQuery)                                                                             \
	X(PQsendQueryParams)                                                                       \
	X(PQsendQueryPrepared)                                                                     \
	X(PQsetnonblocking)                                                                        \
	X(PQsetNoticeReceiver)                                                                     \
	X(PQsetSingleRowMode)                                                                      \
	X(PQsocket)                                                                                \
	X(PQstatus)                                                                                \
	X(PQtransactionStatus)

struct libpq {
#define LIBPQ_MEMBER(name) typeof(name) *(name);
	LIBPQ_FUNCTIONS(LIBPQ_MEMBER)
#undef LIBPQ_MEMBER
};
extern struct libpq libpq;

/* Loads the library, unless it is loaded. -1 and WHY: it is missing or too old. For the thread that
 * opens stores. */
MUST_CHECK int libpq_load(char *why, size_t why_bytes);

#endif
