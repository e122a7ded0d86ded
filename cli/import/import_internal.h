// SPDX-License-Identifier: MIT
/*
 * Shared by the importers of all formats. An importer walks through the objects of its input.
 * For each monitor it calls import_begin(), reports the outcome of every field, and calls
 * import_end(), which validates the result against the monitor schema. So no importer can write
 * what `quorate apply` rejects, and no field is left out without a line in the report.
 */
#ifndef QUORATE_CLI_IMPORT_INTERNAL_H
#define QUORATE_CLI_IMPORT_INTERNAL_H

#include "cli/import/import.h"
#include "proto/base/needles.h"
#include "proto/schema/schema.h"

#include <stdint.h>

enum import_fate {
	IMPORT_IMPOSSIBLE,   /* quorate has no counterpart */
	IMPORT_APPROXIMATED, /* the monitor does almost the same */
	IMPORT_MAPPED        /* the monitor does the same */
};
#define IMPORT_FATES 3

/* Sentences of the report that every system needs. */
#define IMPORT_CHANNELS                                                                            \
	"notification settings are not imported; see 'quorate channel add' and 'quorate route add'"
#define IMPORT_NOBODY_NOTIFIED                                                                     \
	"none: nobody was notified. Here the routes decide, and without routes every channel is notified"

/* ---- formats.c */
struct import_document {
	char *name; /* of the file */
	json_t *root;
	const char *kind; /* the result of import_format.recognize */
};

/*
 * How a system follows redirects. Those that are known follow one from https to http, and send
 * their headers to every host. They differ in where a login goes: HTTP authentication, and the
 * headers Authorization and Cookie.
 */
enum import_redirects {
	REDIRECTS_UNKNOWN,
	REDIRECTS_LOGIN_TO_HOST,       /* libcurl */
	REDIRECTS_LOGIN_TO_SUBDOMAINS, /* net/http of Go, and follow-redirects of Node.js */
};

/* What the HTTP client of a system does unless a monitor says otherwise. */
struct import_client {
	const char *agent;    /* its User-Agent, without a version */
	const char *accept;   /* its header Accept; NULL: it accepts any type */
	bool only_http1;      /* it does not negotiate HTTP/2 */
	bool compresses;      /* it sends Accept-Encoding */
	bool bypasses_caches; /* it sends Cache-Control: no-cache, as quorate does */
	/* status 301 and 302 also change PUT and DELETE to GET, as in net/http of Go */
	bool redirects_to_get;
};

struct import_format {
	const char *name;  /* on the command line */
	const char *title; /* for people: "Mackerel" */
	const char *reads; /* describes its input files */
	/* The kind of file that ROOT is, a text in static memory; NULL: none of this format. */
	const char *(*recognize)(const json_t *root);
	/* Converts the documents. Returns NULL, or a sentence that says what is missing. */
	const char *(*convert)(struct import *im);
	/* Examines a file before it is read. Returns 0, or -1 after printing to ERR why it cannot
	 * be used. May be NULL. */
	int (*check_file)(const char *path, FILE *err);
	/* Reads a running system. Returns a document, a new reference, or NULL after printing the
	 * error to ERR. NULL: the format has only files. */
	json_t *(*fetch)(const struct import_server *server, FILE *err);
	/* The tables to read from an SQLite file, ended by NULL; NULL: the system has no such
	 * file. */
	const char *const *tables;
	/* The same with the option `all`; NULL: the format lacks that option. */
	const char *const *all_tables;
	enum import_redirects redirects;
	struct import_client client;
};
extern const struct import_format import_mackerel, import_blackbox, import_gatus, import_kuma,
	import_zabbix;

/* The next document of KIND (NULL: any) from *AT on, borrowed, or NULL. Begin with *AT = 0. */
const json_t *import_document(const struct import *im, size_t *at, const char *kind);

/* ---- read.c */
struct buf;
/* Reads PATH ("-": standard input) into BYTES, which the caller clears in any case, and sets NAME
 * for messages. Returns 0, or -1 after printing the error to ERR. */
int import_read_bytes(const char *path, const char **name, struct buf *bytes, FILE *err);
/* Returns the content of a file, a new reference, or NULL after printing an error to ERR. Adds its
 * top-level keys with YAML anchors to ANCHORED, which may be NULL. */
json_t *import_load(const char *path, json_t *anchored, FILE *err);
/* The same of SIZE bytes in memory. */
json_t *import_parse(const char *name, const char *bytes, size_t size, json_t *anchored, FILE *err);

/* ---- sqlite.c */
/* Whether PATH is a regular file that begins like an SQLite database. */
bool import_is_sqlite(const char *path);
/* Returns {"sqlite": {TABLE: [ROW, ...]}} with those of TABLES that exist, a new reference, or NULL
 * after printing the error to ERR. */
json_t *import_load_sqlite(const char *path, const char *const *tables, FILE *err);

/* ---- window.c: maintenance, for which `quorate maintenance add` is run after `quorate apply` */
struct import_window {
	const char *reason;
	json_t *monitors, *services; /* lists of texts; both empty: all monitors */
	int64_t start_s;             /* Unix time of the first window */
	int64_t minutes;
	const char *every; /* as --every takes it; NULL: once */
	/* Of systems that know no first window: "23:00", and how long it is, "1h". Then
	 * start_s is the earliest start, or 0. NULL: start_s and minutes apply. */
	const char *at, *length;
	const char *zone; /* NULL: that of the other system */
	int64_t until_s;  /* no window begins then or later; 0: never */
};
/* The time START_S in the zone of the other system, or in UTC. */
struct tm;
void import_local_time(const struct import *im, int64_t start_s, struct tm *out);
/* The Unix time of "2026-12-24 02:00" in ZONE. Seconds are ignored. -1: TEXT is invalid. */
int64_t import_time_in_zone(const char *text, const char *zone);
/* Adds the command for W. */
void import_window(struct import *im, const struct import_window *w);
/* Adds as many commands as W needs to cover the monitors that are the keys of NAMES. */
void import_window_of(struct import *im, struct import_window w, json_t *names);
/* Days of the week, [Monday, Thursday], as --every takes them. The caller frees them. */
char *import_weekdays(const json_t *days);

/* ---- shell.c: the only way for imported text into a script or a printed command */
/* TEXT as one word of a shell, with blanks in place of control characters. The caller frees it. */
char *import_shell_word(const char *text);
/* Appends BEFORE (" --reason "), and TEXT as one word, to *LINE, which may be NULL. */
void import_add_word(char **line, const char *before, const char *text);
/* The same for the name of a file, which must not be read as an option. */
void import_add_path(char **line, const char *before, const char *path);
/* Prints LINE after INDENT blanks, and never wraps it. OUT must be at the beginning of a line. */
void import_print_command(FILE *out, int indent, const char *line);

/* ---- report.c: the outcome of each field, grouped by equal messages */
struct import_report;
struct import_report *import_report_new(void);
void import_report_free(struct import_report *r);
/* Adds that FIELD of the monitor ITEM (a JSON text) became TO (may be NULL). WORDS may be "". */
void import_report_add(struct import_report *r, enum import_fate fate, const char *field,
	const char *to, const char *words, json_t *item);
bool import_report_has(const struct import_report *r, enum import_fate fate);
void import_report_print(const struct import_report *r, FILE *out, int names_max);
/* Prints a line such as "shop front, api and 7 more". */
void import_print_names(const json_t *names, FILE *out, int names_max);

/* ---- summary.c: the first screen of the report */
/* Counts the object NAME as not imported. KIND is a noun with a regular plural: "trigger". */
void import_lose(struct import *im, const char *kind, const char *name);
/* Adds a sentence about a lost rule that has notified somebody. The first screen has the first
 * ones, so the most important comes first. Takes ownership of SENTENCE. */
void import_lose_page(struct import *im, char *sentence);
/* "a, b and 7 more" for the items of a list, or the keys of an object. The caller frees it. */
char *import_brief_list(json_t *names);
/* Adds a sentence about a step or a difference that every user must know. Equal ones are printed
 * once. */
void import_remark(struct import *im, const char *format, ...) PRINTF_LIKE(2, 3);
/* The same with a COMMAND that is printed below the sentence. */
void import_offer(struct import *im, const char *command, const char *format, ...)
	PRINTF_LIKE(3, 4);
void import_print_summary(const struct import *im, FILE *out, const struct import_files *files);
/* These print in full what the summary has cut. */
void import_print_whole_lists(const struct import *im, FILE *out, int names_max);
void import_print_remaining_commands(const struct import *im, FILE *out);

/* ---- private.c: what a new installation may not contact. Each member is a set of keys. */
struct import_private {
	json_t *targets, *receivers; /* hosts */
	json_t *local;               /* hosts that depend on the machine, such as localhost */
	json_t *networks;            /* around the hosts that are addresses */
	json_t *ports;               /* of receivers */
};
void import_private_init(struct import_private *p, const struct import *im);
void import_private_clear(struct import_private *p);

/* ---- secrets.c */
struct import_secret {
	char *name, *value;
	char *use; /* "Authorization of shop front" */
	/* `value` is not the credential, but the shell words of the files that have it */
	bool in_files;
	bool is_literal; /* `value` is no variable of the other system, whatever it looks like */
};

/* What import_end() will add to the report about the monitor that is being made. */
struct import_line {
	enum import_fate fate;
	char *field, *to, *words;
};

struct import {
	const struct import_format *format;
	struct import_options options;
	struct import_document *document;
	size_t n_documents;
	json_t *anchored; /* a set: the top-level keys of all documents that have YAML anchors */

	json_t *defaults; /* the defaults of all monitors; no value is an object */
	json_t *monitors;
	size_t *part; /* the end of each file in `monitors` */
	size_t n_parts;
	json_t *names, *external_ids; /* those in use */
	json_t *objects;              /* the other lists of a file, by their names */
	json_t *object_names;         /* those in use, for each of these lists */
	const char *advice;           /* paragraphs for the report, each on one line; may be NULL */
	size_t n_found;               /* monitors of the input */
	size_t n_companions;          /* monitors that were added to those */
	json_t *lost;                 /* the names of what is not imported, by its kind */
	json_t *lost_pages;           /* see import_lose_page() */
	json_t *remarks;              /* sentences, each with its command or null */
	struct import_report *report;
	json_t *notes;  /* what an importer remembers from one document to the next */
	void *context;  /* the same as a struct, which the importer owns */
	char **command; /* to run after `quorate apply` */
	size_t n_commands;

	struct import_secret *secret;
	size_t n_secrets;
	struct needles url_keys; /* of the present monitor */
	json_t *secret_of_value, *secret_names;
	const char *secret_prefix; /* of new secrets, while they are those of channels; or NULL */

	/* The monitor that is being made. */
	json_t *item;         /* its name for the report, a text */
	const json_t *source; /* borrowed: the object that it is made from */
	json_t *monitor;
	json_t *steps;      /* of the journey that is being made; NULL: it is no journey */
	json_t *companions; /* further monitors that follow from it */
	struct import_line *line;
	size_t n_lines, lines_room;
	char *refused; /* why there will be no monitor; NULL: there will be one */
	char *skip_field;
	const char *kind; /* for import_lose(), if it is skipped */
};

/* ---- builder.c */
/* Begins a monitor, or another object that the report names: ITEM is its name for people. */
void import_begin(struct import *im, const json_t *source, const char *item);
/* Sets the option PATH ("expect.follow"). Takes ownership of VALUE. */
void import_set(struct import *im, const char *path, json_t *value);
/* The option PATH as it is so far, borrowed, or NULL. */
json_t *import_get(const struct import *im, const char *path);
/* Appends VALUE to the list in the option PATH. Takes ownership of VALUE. */
void import_append(struct import *im, const char *path, json_t *value);
/* Removes the option PATH. Returns its value, a new reference, or NULL if it was not set. */
json_t *import_remove(struct import *im, const char *path);
/* Removes the option PATH. Reports the fields that led to it, or else FIELD, as approximated for
 * the reason WHY. */
void import_withdraw(struct import *im, const char *field, const char *path, const char *why);
/* Adds MONITOR after the current one, for a condition that is a separate check type here. Equal
 * monitors are written once. Takes ownership of MONITOR. */
void import_companion(struct import *im, json_t *monitor);
/* Adds the outcome of FIELD to the report. TO: the option, or NULL. The message must never
 * contain a value that may be a credential. */
void import_report_field(struct import *im, enum import_fate fate, const char *field,
	const char *to, const char *format, ...) PRINTF_LIKE(5, 6);
/* Sets an option, and reports FIELD as mapped to it. */
void import_map(struct import *im, const char *field, const char *path, json_t *value);
/* Skips the current object, so that it yields no monitor. FIELD is the cause, and WHY the
 * message. */
void import_skip(struct import *im, const char *field, const char *why);
/* Adds the monitor without the options that the schema rejects, or reports why there is none. */
void import_end(struct import *im);
/* Returns TEXT, with a number appended ("shop-2") if USED already has it, and adds the result to
 * USED. The caller frees it. */
char *import_unique(json_t *used, const char *text, size_t max_bytes);
/* NAME with the option `prefix`, if that is set. The caller frees it. */
char *import_prefixed(const struct import *im, const char *name);
/* TEXT as one line of at most MAX_BYTES. The caller frees it. */
char *import_line(const char *text, size_t max_bytes);
/* Adds OBJECT to LIST ("channels") of the file. Takes ownership of OBJECT. */
void import_add_object(struct import *im, const char *list, json_t *object);
/* Ends an object that is not a monitor. */
void import_end_other(struct import *im);
/* Adds a command to run after `quorate apply`. Takes ownership of LINE. */
void import_command(struct import *im, char *line);

/* ---- fields.c: tables of fields */
enum import_as {
	AS_TEXT,    /* a text; empty: not set */
	AS_LIST,    /* a text as a list of one */
	AS_TEXTS,   /* a list of texts */
	AS_FLAG,    /* true or false */
	AS_NUMBER,  /* an integer */
	AS_MS,      /* a duration in milliseconds */
	AS_SECONDS, /* in seconds; 0: not set */
	AS_MINUTES  /* in minutes; 0: not set */
};

struct import_field {
	const char *name;
	/* Converts the value, and adds at least one line to the report. NULL: the following members
	 * describe the conversion. */
	void (*convert)(struct import *im, const char *field, const json_t *value);
	const char *to; /* the option that means the same */
	enum import_as as;
	size_t max_bytes;                 /* of a text; 0: as the schema has it */
	const char *why;                  /* why there is no such option */
	const struct import_field *inner; /* the fields of the value, which is an object */
	const char *note;                 /* for the report, with `fate`, whatever the value is */
	enum import_fate fate;
};

/* Converts and reports each member of OBJECT. TABLE ends with name NULL. PREFIX ("client.")
 * precedes the names in the report. */
void import_fields(struct import *im, const json_t *object, const char *prefix,
	const struct import_field *table);
/* The same for the VALUE of FIELD, which may be empty. */
void import_inner(struct import *im, const char *field, const json_t *value,
	const struct import_field *table);
/* For fields that only the other system itself needs: its ids, colours and pages. */
void import_ignored(struct import *im, const char *field, const json_t *value);
/* For fields that are converted together with another one. */
void import_handled_elsewhere(struct import *im, const char *field, const json_t *value);
/* Rows of a table for such fields. */
// clang-format off
#define IMPORT_ELSEWHERE(field) {.name = (field), .convert = import_handled_elsewhere}
#define IMPORT_IGNORED(field) {.name = (field), .convert = import_ignored}
// clang-format on
/* VALUE as a duration, a new reference: UNIT_MS is what 1 means. NULL: it is no positive number. */
json_t *import_duration(const json_t *value, double unit_ms);
/* VALUE as a number, also if it is in quotes; NAN: it is none. */
double import_number(const json_t *value);
/* VALUE as a flag: 1 for true, "yes", "on" and 1, with or without quotes; 0 for their opposites; -1
 * for anything else. */
int import_flag(const json_t *value);
/* Removes the quotes from the number in the member NAME of OBJECT, if it has one. */
void import_unquote(json_t *object, const char *name);
/* Whether VALUE is null, "", [] or {}. */
bool import_is_empty(const json_t *value);

/* ---- secrets.c */
/* Keeps a credential. WHAT it is ("Authorization") becomes a part of its name. Equal values have
 * one name. Returns {"secret": NAME}, a new reference, or NULL if no secret may have this value. */
json_t *import_secret(struct import *im, const char *what, const char *value);
/* Like import_secret(), for a credential that is the content of one or two files of the other
 * system. SECOND may be "". */
json_t *import_secret_in_files(
	struct import *im, const char *what, const char *first, const char *second);
/* Whether the value is not a variable of the other system, which its files do not have. */
bool import_secret_is_known(const struct import_secret *s);
/* Prints the command that prompts for the value. */
void import_print_secret_command(const struct import_secret *s, FILE *out);
/* Whether a header or a field is a credential, by its name or its value. One that is wrongly taken
 * for a credential does no harm. For URLs, see url_keys.h. */
bool import_is_credential(const char *name, const char *value);
/* Whether TEXT has a word that usually precedes credentials ("password"); and whether VALUE
 * itself looks like a credential. */
bool import_names_secret(const char *text);
bool import_is_secret(const char *value);

/* ---- request.c: parts of HTTP requests, with their credentials extracted */
/* A copy of TEXT, which is for people, without the credentials in URLs that it has. The caller
 * frees it. */
char *import_without_keys(const char *text);
/* The same without only the logins in URLs, and the keys of the present monitor. */
char *import_without_own_keys(const struct import *im, const char *text);
/* Whether a header with this name is never a credential, whatever its value looks like. */
bool import_is_plain_header(const char *name);
/* Calls import_header() for each member of an object of texts. */
void import_headers(struct import *im, const char *field, const json_t *value);
/* Whether a check with the options so far can meet a certificate, also after a redirect from
 * http. */
bool import_may_use_tls(const struct import *im);
/* Turns off the default thresholds for certificates, if the monitor may use TLS and has no
 * thresholds of its own. FIELD is the reason. */
void import_no_certificate_days(struct import *im, const char *field);
/* Sets target and type http from URL, and request.auth if the URL has a password. */
void import_url(struct import *im, const char *field, const char *url);
/* The same for another TYPE of monitor whose target is a URL. */
void import_url_of(struct import *im, const char *field, const char *type, const char *url);
/* N bytes of TEXT with %XX as characters. The caller frees it. */
char *import_unescaped(const char *text, size_t n);
/* Sets a header that the other system sends unless the monitor has one with this name. */
void import_default_header(
	struct import *im, const char *field, const char *name, const char *value);
/* A method, in letters of any case. GET is what a check uses without the option. */
void import_method(struct import *im, const char *field, const json_t *value);
/* Whether certificates need not be valid. */
void import_insecure(struct import *im, const char *field, const json_t *value);
void import_header(struct import *im, const char *field, const char *name, const char *value);
void import_body(struct import *im, const char *field, const char *body);
void import_login(struct import *im, const char *field, const char *user, const char *password);

/* ---- redirects.c */
/* Completes expect.follow of the current monitor or step, once all its fields are converted. An
 * importer that sets expect.allow_downgrade itself keeps its value. */
void import_finalize_redirects(struct import *im);
/* Adds HOST to request.credential_hosts, unless it is there. */
void import_credential_host(struct import *im, const char *host);
/* Lets the credentials of the finished monitor follow a redirect between a domain and its www, if
 * they did in the other system. No other destination of a redirect can be known in advance. */
void import_finalize_credential_hosts(struct import *im);

/* ---- client.c */
/* Makes the finished monitor send what the client of the other system sent by itself, or reports
 * the difference. */
void import_finalize_client(struct import *im);

/* ---- access.c: proxies and authentication */
/* OAuth 2 with client credentials. SCOPE may be "". Returns whether request.auth was set. */
bool import_oauth(struct import *im, const char *field, const char *token_url, const char *client,
	const char *secret, const char *scope);
/* A client certificate and its key: as PEM texts, or as names of files. */
void import_certificate(
	struct import *im, const char *field, const char *certificate, const char *key);
void import_certificate_files(
	struct import *im, const char *field, const char *certificate, const char *key);
/* Sets request.proxy to a name for URL, and reports the line that probe.yml needs. */
void import_proxy(struct import *im, const char *field, const char *url);

/* ---- expect.c: expectations that several systems have */
/* N bytes of TEXT as a regular expression that matches just them. The caller frees it. */
char *import_regex_quote(const char *text, size_t n);
/* N bytes of a path such as "$.data[0].id" as a JSON Pointer. The caller frees it. NULL: the path
 * has more than names and indexes. */
char *import_pointer(const char *path, size_t n);
/* Expects that the value at POINTER, converted to text, is TEXT (or is not): 200 equals "200". */
void import_json_text(struct import *im, const char *pointer, const char *text, bool equal);
/* Expects "VALUE OPERATOR BOUND", for "<", "<=", ">" or ">=". */
void import_json_bound(struct import *im, const char *pointer, const char *operator, double bound);
/* The host of a URL or of "host:port". The caller frees it. */
char *import_host(const char *target);
/* Whether TARGET (a URL or host) is in a domain whose registry publishes its expiry date. */
bool import_has_expiry_date(const char *target);
/* Adds a monitor of the registration of the domain that TARGET (a URL or host) is in. Takes
 * ownership of DAYS; NULL: the default thresholds. Returns false if TARGET has no domain. */
bool import_registration(struct import *im, const char *target, json_t *days);
/* Makes the monitor a heartbeat that expects a report every PERIOD. Takes ownership of PERIOD. */
void import_heartbeat(struct import *im, const char *field, json_t *period);

/* ---- journey.c: each step is converted like an http monitor, and then moved into `steps` */
void import_begin_steps(struct import *im);
/* Sets the body of a step, in which {{NAME}} stands for saved values. */
void import_step_body(struct import *im, const char *field, const char *body);
/* Adds a field to the form that a step sends. */
void import_step_field(struct import *im, const char *field, const char *name, const char *value);
/* Makes a step of the options "http", "save", and those of "request" and "expect" that steps
 * have. */
void import_end_step(struct import *im, const char *name);
void import_end_steps(struct import *im);
/* NAME with '_' for each character that the name of a saved value cannot have. The caller frees
 * it. */
char *import_saved_name(const char *name, size_t n);

#endif
