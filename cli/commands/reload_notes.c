// SPDX-License-Identifier: MIT
#include "cli/commands/reload_notes.h"

#include "cli/commands/evidence.h"
#include "proto/base/mem.h"

#include <stdlib.h>

void reload_notes_print(
	struct cli *cli, const char *program, const char *name, const json_t *reload)
{
	char *subject = name ? mem_printf("%s %s", program, name) : mem_printf("the %s", program);
	char *keys = value_join(value_at(reload, "needs_restart"), ", ");

	if (json_is_true(value_at(reload, "refused")))
		evidence_printf(cli, "reload",
			"%s refused its %s.yml, and uses an earlier one; on its host, correct what 'quorate-%s --check-config' reports, and reload",
			subject, program, program);
	if (keys[0])
		evidence_printf(cli, "restart",
			"%s needs a restart to apply %s; on its host: systemctl restart quorate-%s",
			subject, keys, program);
	free(keys);
	free(subject);
}
