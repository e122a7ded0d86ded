// SPDX-License-Identifier: MIT
#include "probe/browser/driver.h"

#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/http_request.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define PORT               "9515"
#define PAUSE_MS           100
#define RESPONSE_MAX_BYTES (32 << 20)

struct driver {
	pid_t pid; /* also the process group, which the browser shares */
	atomic_bool is_broken;
	CURL *curl;
	struct curl_slist *headers;
	struct http_response response;
	char *session, *version;
	int64_t deadline_at_ms;
	char error[256];
};

/* ---- the process */

/* The output is dropped: it has the URLs and console messages of pages. */
static int spawn(pid_t *pid)
{
	char name[] = "chromedriver", port[] = "--port=" PORT;
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	posix_spawn_file_actions_init(&files);
	for (int fd = 0; fd <= 2; fd++)
		posix_spawn_file_actions_addopen(&files, fd, "/dev/null", O_RDWR, 0);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
	int error =
		posix_spawnp(pid, name, &files, &attributes, (char *[]){name, port, NULL}, environ);
	posix_spawnattr_destroy(&attributes);
	posix_spawn_file_actions_destroy(&files);
	return error;
}

struct driver *driver_new(void)
{
	pid_t pid;
	if ((errno = spawn(&pid)) != 0)
		return NULL;
	struct driver *d = mem_alloc(sizeof(*d));
	d->pid = pid;
	buf_init(&d->response.body, RESPONSE_MAX_BYTES);
	d->headers = curl_slist_append(
		curl_slist_append(NULL, "Content-Type: application/json"), "Expect:");
	ensure(d->headers != NULL);
	d->curl = http_request_new(
		&(struct http_call){.headers = d->headers, .response = &d->response});
	curl_easy_setopt(d->curl, CURLOPT_PROXY, "");
	return d;
}

void driver_kill(struct driver *d)
{
	d->is_broken = true;
	kill(-d->pid, SIGKILL);
}

void driver_free(struct driver *d)
{
	if (d == NULL)
		return;
	driver_kill(d);
	waitpid(d->pid, NULL, 0);
	curl_easy_cleanup(d->curl);
	curl_slist_free_all(d->headers);
	buf_clear(&d->response.body);
	free(d->session);
	free(d->version);
	free(d);
}

/* The process is not reaped, so that its number cannot be reused before driver_kill(). */
static bool has_exited(const struct driver *d)
{
	siginfo_t info = {.si_pid = 0};
	return waitid(P_PID, (id_t)d->pid, &info, WEXITED | WNOHANG | WNOWAIT) == -1 ||
	       info.si_pid != 0;
}

/* ---- commands */

void driver_set_deadline(struct driver *d, int64_t at_ms)
{
	d->deadline_at_ms = at_ms;
}

const char *driver_error(const struct driver *d)
{
	return d->error;
}

bool driver_is_broken(const struct driver *d)
{
	return d->is_broken;
}

bool driver_pause(struct driver *d)
{
	if (!d->is_broken)
		poll(NULL, 0, PAUSE_MS);
	return !d->is_broken && clock_now_ms() < d->deadline_at_ms;
}

static CURLcode transfer(struct driver *d, const char *path, const json_t *body)
{
	int64_t left_ms = d->deadline_at_ms - clock_now_ms();
	if (left_ms <= 0)
		return CURLE_OPERATION_TIMEDOUT;
	char *url = mem_printf("http://127.0.0.1:" PORT "/session%s", path);
	char *text = dump_json(body, JSON_COMPACT);
	ensure(text != NULL);
	buf_reset(&d->response.body);
	curl_easy_setopt(d->curl, CURLOPT_URL, url);
	curl_easy_setopt(d->curl, CURLOPT_POSTFIELDS, text);
	curl_easy_setopt(d->curl, CURLOPT_TIMEOUT_MS, (long)left_ms);
	CURLcode code = curl_easy_perform(d->curl);
	free(text);
	free(url);
	return code;
}

static void record_command_error(struct driver *d, const json_t *value)
{
	static const char *const fatal[] = {"invalid session id", "session not created",
		"tab crashed", "disconnected", "chrome not reachable"};
	const char *error = value_text(value, "error", "");
	const char *message =
		value_text(value, "message", "the response of ChromeDriver is invalid");
	snprintf(d->error, sizeof(d->error), "%.*s", (int)strcspn(message, "\n"), message);
	for (size_t i = 0; i < ARRAY_LEN(fatal); i++)
		if (strcmp(error, fatal[i]) == 0)
			d->is_broken = true;
}

static json_t *post(struct driver *d, const char *path, const json_t *body)
{
	long status = 0;
	if (d->is_broken)
		return NULL;
	CURLcode code = transfer(d, path, body);
	if (code != CURLE_OK) {
		bool has_gone = has_exited(d);
		snprintf(d->error, sizeof(d->error), "ChromeDriver: %s",
			has_gone ? "it has exited" : curl_easy_strerror(code));
		if (has_gone)
			d->is_broken = true;
		return NULL;
	}
	curl_easy_getinfo(d->curl, CURLINFO_RESPONSE_CODE, &status);
	json_t *response = json_loadb(
		buf_text(&d->response.body), d->response.body.size_bytes, JSON_ALLOW_NUL, NULL);
	json_t *value = json_object_get(response, "value");
	if (status != 200 || value == NULL) {
		record_command_error(d, value);
		value = NULL;
	}
	json_incref(value);
	json_decref(response);
	return value;
}

json_t *driver_post(struct driver *d, const char *path, json_t *take)
{
	char *whole = mem_printf("/%s%s", d->session, path);
	json_t *value = post(d, whole, take);
	free(whole);
	json_decref(take);
	return value;
}

json_t *driver_devtools(struct driver *d, const char *method, json_t *take)
{
	return driver_post(
		d, "/goog/cdp/execute", json_pack("{ss so}", "cmd", method, "params", take));
}

/* ---- the session */

static json_t *arguments(int proxy_port, const char *extension)
{
	static const char *const fixed[] = {"--headless", "--window-size=1280,860",
		"--hide-scrollbars", "--disable-gpu", "--disable-dev-shm-usage",
		/* A desktop has a larger screen than the default of 800x600, and a mouse: a fine
		 * pointer (4) that can hover (2). */
		"--screen-info={1920x1080}",
		"--blink-settings=primaryPointerType=4,availablePointerTypes=4,primaryHoverType=2,availableHoverTypes=2",
		/* No DevTools port. Loopback goes through the proxy, too, so no page reaches the
		 * driver. */
		"--remote-debugging-pipe", "--proxy-bypass-list=<-loopback>",
		/* Without a network these could only fail, after a delay. */
		"--disable-quic", "--webrtc-ip-handling-policy=disable_non_proxied_udp",
		"--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
		/* A page that was left must be gone: see page.h. */
		"--disable-back-forward-cache", "--disable-component-update", "--disable-breakpad",

		/* An http:// URL is checked as it is written. */
		"--disable-features=HttpsUpgrades,HttpsFirstBalancedModeAutoEnable,AutofillServerCommunication"};
	json_t *list =
		json_pack("[o]", json_sprintf("--proxy-server=socks5://127.0.0.1:%d", proxy_port));
	for (size_t i = 0; i < ARRAY_LEN(fixed); i++)
		json_array_append_new(list, json_string(fixed[i]));
	json_array_append_new(
		list, extension != NULL ? json_sprintf("--disable-extensions-except=%s", extension)
					: json_string("--disable-extensions"));
	return list;
}

/* The steps decide themselves how long to wait for a page, hence the strategy "none". */
static json_t *capabilities(int proxy_port, bool verify, const char *extension)
{
	json_t *preferences = json_pack("{si si sb sb}", "download_restrictions", 3,
		"net.network_prediction_options", 2, "credentials_enable_service", false,
		"profile.password_manager_leak_detection", false);
	json_t *options = json_pack("{so so s[s]}", "args", arguments(proxy_port, extension),
		"prefs", preferences, "excludeSwitches", "disable-popup-blocking");
	return json_pack("{s{s{ss ss sb s{ss ss} so}}}", "capabilities", "alwaysMatch",
		"pageLoadStrategy", "none", "unhandledPromptBehavior", "dismiss",
		"acceptInsecureCerts", !verify, "goog:loggingPrefs", "performance", "ALL",
		"browser", "SEVERE", "goog:chromeOptions", options);
}

const char *driver_open(struct driver *d, int proxy_port, bool verify, const char *extension)
{
	json_t *wanted = capabilities(proxy_port, verify, extension), *value;
	/* The driver does not listen at once. */
	while ((value = post(d, "", wanted)) == NULL && d->response.body.size_bytes == 0 &&
		driver_pause(d))
		continue;
	json_decref(wanted);
	if (value == NULL)
		return NULL;
	d->session = mem_strdup(value_text(value, "sessionId", ""));
	d->version =
		mem_printf("Chromium %.32s", value_text(value, "capabilities.browserVersion", "?"));
	json_decref(value);
	return d->version;
}
