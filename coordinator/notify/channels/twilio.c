// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/twilio.h"

#include "proto/base/buf.h"
#include "proto/base/encoding.h"
#include "proto/base/html.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define SAY_MAX_BYTES 3000 /* <Say> accepts 3,000 characters with a voice of Amazon Polly */
#define KEY_WAIT_S    10   /* for a key, after the last word */

/* ---- signatures */

/* URL without its port; the caller frees it. */
static char *without_port(const char *url)
{
	const struct url parts = url_split(url);
	const char *end = parts.written_host.at + parts.written_host.n;

	return mem_printf("%.*s%s", (int)(end - url), url, parts.path.at);
}

/* FORM as Twilio signs it: each name and its value, in the order of the names. */
static char *fields_of(const json_t *form)
{
	struct buf out;
	size_t n = json_object_size(form), i = 0;
	const char **names = mem_alloc((n + 1) * sizeof(*names)), *name;
	json_t *value;
	buf_init(&out, INT32_MAX);
	json_object_foreach ((json_t *)(uintptr_t)form, name, value) {
		size_t at = i++;
		for (; at > 0 && strcmp(names[at - 1], name) > 0; at--)
			names[at] = names[at - 1];
		names[at] = name;
	}
	for (i = 0; i < n; i++)
		ensure(buf_printf(&out, "%s%s", names[i],
			       json_string_value(json_object_get(form, names[i]))) == 0);
	free(names);
	return buf_take(&out);
}

static bool is_signature_of(
	const char *token, const char *url, const char *fields, const char *signature)
{
	unsigned char mac[EVP_MAX_MD_SIZE];
	char expected[BASE64_SIZE(EVP_MAX_MD_SIZE)];
	unsigned int n = 0;
	char *content = mem_printf("%s%s", url, fields);
	ensure(HMAC(EVP_sha1(), token, (int)strlen(token), (const unsigned char *)content,
		strlen(content), mac, &n));
	size_t size = base64_encode(expected, mac, n);
	free(content);
	return strlen(signature) == size && CRYPTO_memcmp(expected, signature, size) == 0;
}

bool twilio_verify(const char *token, const char *url, const json_t *form, const char *signature)
{
	char *fields = fields_of(form), *bare = without_port(url);
	bool genuine = is_signature_of(token, url, fields, signature) ||
		       is_signature_of(token, bare, fields, signature);
	free(bare);
	free(fields);
	return genuine;
}

/* ---- TwiML */

static void add_say(struct buf *out, const struct twilio_speech *speech, const char *text)
{
	char *cut = utf8_clean(text, strlen(text), SAY_MAX_BYTES);
	/* The default voice has no Japanese, and a voice that does not fit the language can make
	 * <Say> fail. */
	const char *voice = strcmp(speech->language, "ja-JP") == 0 ? " voice=\"Polly.Mizuki\"" : "";
	ensure(buf_printf(out, "<Say language=\"%s\"%s>", speech->language, voice) == 0);
	ensure(html_escape(out, cut, 0) == 0);
	ensure(buf_printf(out, "</Say>") == 0);
	free(cut);
}

static void add_gather(struct buf *out, const struct twilio_speech *speech)
{
	ensure(buf_printf(out, "<Gather numDigits=\"1\" timeout=\"%d\" method=\"POST\" action=\"",
		       KEY_WAIT_S) == 0);
	ensure(html_escape(out, speech->url, 0) == 0);
	ensure(buf_printf(out, "\">") == 0);
	add_say(out, speech, speech->text);
	add_say(out, speech, speech->menu);
	ensure(buf_printf(out, "</Gather>") == 0);
}

char *twilio_say(const struct twilio_speech *speech)
{
	struct buf out;
	buf_init(&out, INT32_MAX);
	ensure(buf_printf(&out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?><Response>") == 0);
	for (int i = 0; i < 2 && speech->menu; i++)
		add_gather(&out, speech);
	if (!speech->menu && speech->text)
		add_say(&out, speech, speech->text);
	ensure(buf_printf(&out, "<Hangup/></Response>") == 0);
	return buf_take(&out);
}
