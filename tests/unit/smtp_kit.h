// SPDX-License-Identifier: MIT
/* A mock of a mail server, which serves one session at a time and responds as a script says. */
#ifndef QUORATE_TESTS_SMTP_KIT_H
#define QUORATE_TESTS_SMTP_KIT_H

#include "tests/unit/notify_kit.h"

#define LATER "450 later\r\n"
#define NEVER "550 5.1.1 never\r\n"
#define QUOTA "550 5.4.5 Daily user sending limit exceeded.\r\n"
#define CUT   "" /* the server closes the connection instead of an answer */

/* What the server answers; NULL: it agrees. */
struct script {
	const char *greeting, *hello, *from, *data, *dot;
	const char *rcpt, *rcpt_boss; /* for the first and the second recipient */
	bool mute;                    /* it does not answer QUIT */
};

struct server {
	struct loop *loop;
	struct loop_fd door, line;
	int port, sessions, mails;
	const struct script *script; /* one for each session */
	struct buf in;
	bool in_mail;
	char got[32]; /* the initials of the accepted recipients, with a blank after each mail */
	char *mail;   /* the last one that was taken */
};
static struct server server;

static inline void hang_up(void)
{
	int fd = server.line.fd;
	loop_fd_clear(&server.line);
	server.line.fd = 0;
	close(fd);
	buf_clear(&server.in);
	server.sessions++;
	loop_fd_set(&server.door, WATCH_READ);
}

static inline bool answer(const char *scripted, const char *usual)
{
	const char *text = scripted ? scripted : usual;
	if (strcmp(text, CUT) == 0) {
		hang_up();
		return false;
	}
	assert_int_equal(send(server.line.fd, text, strlen(text), MSG_NOSIGNAL), strlen(text));
	return true;
}

static inline const struct script *now(void)
{
	return &server.script[server.sessions];
}

/* Whether the connection is still there. */
static inline bool on_command(const char *line)
{
	if (strncmp(line, "EHLO", 4) == 0)
		return answer(now()->hello, "250-mail.test\r\n250 SIZE 100000\r\n");
	if (strncmp(line, "MAIL", 4) == 0)
		return answer(now()->from, "250 fine\r\n");
	if (strncmp(line, "RCPT", 4) == 0) {
		const char *scripted =
			strstr(line, "boss@example.com") ? now()->rcpt_boss : now()->rcpt;
		if (!scripted)
			server.got[strlen(server.got)] = line[strlen("RCPT TO:<")];
		return answer(scripted, "250 fine\r\n");
	}
	if (strncmp(line, "DATA", 4) == 0) {
		server.in_mail = !now()->data;
		return answer(now()->data, "354 go on\r\n");
	}
	if (strncmp(line, "QUIT", 4) == 0 && now()->mute)
		return true;
	if (strncmp(line, "QUIT", 4) == 0) {
		hang_up();
		return false;
	}
	return answer(NULL, "250 fine\r\n");
}

static inline bool take_mail(void)
{
	const char *end = strstr(buf_text(&server.in), "\r\n.\r\n");
	if (!end)
		return false;
	free(server.mail);
	server.mail = mem_strndup(buf_text(&server.in), (size_t)(end - buf_text(&server.in)) + 2);
	server.in_mail = false;
	server.mails++;
	server.got[strlen(server.got)] = ' ';
	buf_reset(&server.in);
	return answer(now()->dot, "250 queued\r\n");
}

static inline void on_line(void *arg UNUSED, int fd, int what UNUSED)
{
	char bytes[8192];
	ssize_t n = read(fd, bytes, sizeof(bytes));
	if (n <= 0) {
		hang_up();
		return;
	}
	assert_int_equal(buf_add(&server.in, bytes, (size_t)n), 0);
	if (server.in_mail) {
		take_mail();
	} else if (strchr(buf_text(&server.in), '\n')) { /* curl does not pipeline */
		char *line = buf_take(&server.in);
		on_command(line);
		free(line);
	}
}

static inline void on_call(void *arg UNUSED, int fd, int what UNUSED)
{
	loop_fd_set(&server.door, 0); /* one at a time */
	loop_fd_init(&server.line, server.loop, accept(fd, NULL, NULL), on_line, NULL);
	loop_fd_set(&server.line, WATCH_READ);
	buf_init(&server.in, 1 << 20);
	server.in_mail = false;
	answer(now()->greeting, "220 mail.test\r\n");
}

static inline void server_open(struct stage *s)
{
	struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t size = sizeof(a);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	memset(&server, 0, sizeof(server));
	server.loop = s->f->loop;
	assert_int_equal(bind(fd, (struct sockaddr *)&a, size), 0);
	assert_int_equal(listen(fd, 8), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&a, &size), 0);
	server.port = ntohs(a.sin_port);
	loop_fd_init(&server.door, server.loop, fd, on_call, NULL);
	loop_fd_set(&server.door, WATCH_READ);
}

static inline void server_close(void)
{
	int fd = server.door.fd;
	if (server.line.fd > 0)
		hang_up();
	loop_fd_clear(&server.door);
	close(fd);
	free(server.mail);
}

#endif
