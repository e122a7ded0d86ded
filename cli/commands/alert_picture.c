// SPDX-License-Identifier: MIT
/* quorate alert picture: saves the screenshot of an alert. */
#include "cli/commands/alert_picture.h"

#include "cli/client/client.h"
#include "cli/commands/evidence.h"
#include "proto/base/buf.h"
#include "proto/base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void alert_picture_print(struct cli *cli, const json_t *alert)
{
	const char *region = value_text(alert, "picture.region", NULL);

	if (!region)
		return;
	evidence_printf(cli, "picture", "taken in %s; save it with: quorate alert picture %s FILE",
		region, value_text(alert, "case", "CASE"));
}

/* The page may be behind a login, so only the user may read a new file. */
static int save(struct cli *cli, const char *name, const struct buf *jpeg)
{
	int fd = open(name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	FILE *file = fd != -1 ? fdopen(fd, "w") : NULL;
	bool written = file && fwrite(jpeg->data, 1, jpeg->size_bytes, file) == jpeg->size_bytes;

	if (file && fclose(file) == 0 && written) {
		cli_note(cli, "Saved %zu bytes of JPEG in %s.", jpeg->size_bytes, name);
		return CLI_OK;
	}
	fprintf(cli->err, "quorate: cannot write %s: %s\n", name, strerror(errno));
	if (fd != -1 && !file)
		close(fd);
	return CLI_FAILED;
}

int command_alert_picture(struct cli *cli, const struct args *args)
{
	struct client *client = cli_client(cli);
	char *path = client_path("/api/v1/alerts/%s/picture", args->operand[0]);
	struct buf jpeg = {0};
	int result = client && client_download(client, path, "image/jpeg", &jpeg) == 0
			     ? save(cli, args->operand[1], &jpeg)
			     : CLI_FAILED;
	buf_clear(&jpeg);
	free(path);
	return result;
}
