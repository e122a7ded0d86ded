// SPDX-License-Identifier: MIT
/*
 * quorate completion. The script for each shell passes the words of the line to `quorate completion
 * words`, which finds the candidates in the table of commands. So the scripts know no command, and
 * never become outdated. Completion does not contact the coordinator.
 */
#include "cli/commands/cli.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"

#include <string.h>

/* Instead of candidates: the shell completes a file name. */
#define FILES ":files"

static const char bash_script[] =
	"_quorate() {\n"
	"    local word rest words=()\n"
	"    COMPREPLY=()\n"
	"    for word in \"${COMP_WORDS[@]:1:COMP_CWORD}\"; do\n"
	"        [[ $word == = ]] || words+=(\"$word\") # bash splits --option=value\n"
	"    done\n"
	"    [[ ${COMP_WORDS[COMP_CWORD]} != = ]] || words+=('')\n"
	"    while IFS=$'\\t' read -r word rest; do\n"
	"        if [[ $word == " FILES
	" ]]; then compopt -o default; else COMPREPLY+=(\"$word\"); fi\n"
	"    done < <(command quorate completion words -- \"${words[@]}\" 2>/dev/null)\n"
	"}\n"
	"complete -F _quorate quorate\n";

static const char zsh_script[] =
	"#compdef quorate\n"
	"_quorate() {\n"
	"    local -a before=(\"${(@)words[2,CURRENT-1]}\") found\n"
	"    compset -P 1 '--*=' && before+=(\"${IPREFIX%=}\")\n"
	"    found=(${(f)\"$(command quorate completion words -- \"${(@)before}\" \"$PREFIX\" 2>/dev/null)\"})\n"
	"    if [[ $found[1] == " FILES " ]]; then\n"
	"        _files\n"
	"    else\n"
	"        found=(\"${(@)found/$'\\t'/:}\")\n"
	"        _describe quorate found\n"
	"    fi\n"
	"}\n"
	"if [[ $funcstack[1] == _quorate ]]; then _quorate \"$@\"; else compdef _quorate quorate; fi\n";

static const char fish_script[] =
	"function __quorate_complete\n"
	"    set -l before (commandline -opc)\n"
	"    set -e before[1]\n"
	"    set -l word (commandline -ct)\n"
	"    set -l option ''\n"
	"    if string match -qr -- '^--[^=]+=' \"$word\"\n"
	"        set -l parts (string split -m1 -- = $word)\n"
	"        set option $parts[1]=\n"
	"        set -a before $parts[1]\n"
	"        set word $parts[2]\n"
	"    end\n"
	"    set -l found (command quorate completion words -- $before \"$word\" 2>/dev/null)\n"
	"    test \"$found\" = " FILES "; and set found (__fish_complete_path \"$word\")\n"
	"    string join \\n -- $option$found\n"
	"end\n"
	"complete -c quorate -f -a '(__quorate_complete)'\n";

/* The state after parsing the words before the cursor. */
struct line {
	const char *noun;
	const struct command *command;
	const struct cli_option *option; /* the cursor is at its value */
	const char *word;                /* at the cursor */
};

static void offer(FILE *out, const char *typed, const char *word, const char *description)
{
	if (strncmp(word, typed, strlen(typed)) == 0)
		fprintf(out, "%s%s%s\n", word, description ? "\t" : "",
			description ? description : "");
}

/* The option that WORD names, if its value is the next word. */
static const struct cli_option *option_awaiting_value(
	const struct command *command, const char *word)
{
	const struct cli_option *own = command ? command->options : NULL, *o = NULL;

	if (word[1] == '-')
		o = args_find(own, global_options, word + 2, strlen(word + 2));
	else if (word[1] && !word[2])
		o = args_find_letter(own, global_options, word[1]);
	return o && o->value && *o->value != '[' ? o : NULL;
}

static void read_word(struct line *line, const char *word)
{
	if (line->option) {
		line->option = NULL;
	} else if (word[0] == '-') {
		line->option = option_awaiting_value(line->command, word);
	} else if (!line->noun && strcmp(word, "help") != 0) { /* "help" takes a command */
		line->noun = word;
		line->command = cli_find_command(word, NULL);
	} else if (line->noun && !line->command) {
		line->command = cli_find_command(line->noun, word);
	}
}

static void offer_values(FILE *out, const char *typed, const struct cli_option *o)
{
	const char *values = strcmp(o->name, "output") == 0 ? "table|json|yaml" : o->value;
	char value[64];

	if (strcmp(values, "FILE") == 0)
		fputs(FILES "\n", out);
	for (const char *at = strchr(values, '|') ? values : ""; *at; at += *at == '|') {
		size_t n = strcspn(at, "|");
		snprintf(value, sizeof(value), "%.*s", (int)n, at);
		offer(out, typed, value, NULL);
		at += n;
	}
}

static void offer_options(FILE *out, const struct line *line, const struct cli_option *options)
{
	char word[64];

	for (const struct cli_option *o = options; o && o->name; o++) {
		if (strcmp(o->name, "watch") == 0 && line->command && !watch_accepts(line->command))
			continue;
		snprintf(word, sizeof(word), "--%s", o->name);
		offer(out, line->word, word, o->help);
	}
}

static void offer_all(FILE *out, const struct line *line)
{
	const char *operands = line->command ? line->command->operands : NULL;

	if (line->option) {
		offer_values(out, line->word, line->option);
	} else if (line->word[0] == '-') {
		offer_options(out, line, line->command ? line->command->options : NULL);
		offer_options(out, line, global_options);
	} else if (!line->noun) {
		for (const struct noun *noun = cli_nouns; noun->name; noun++)
			offer(out, line->word, noun->name, noun->summary);
	} else if (!line->command) {
		for (const struct command *c = cli_commands(); c->noun; c++)
			if (strcmp(c->noun, line->noun) == 0)
				offer(out, line->word, c->verb, c->summary);
	} else if (operands && (strstr(operands, "FILE") || strstr(operands, "DIR"))) {
		fputs(FILES "\n", out);
	}
}

static int command_words(struct cli *cli, const struct args *args)
{
	struct line line = {.word = args->operand[args->n_operands - 1]};

	for (int i = 0; i + 1 < args->n_operands; i++)
		read_word(&line, args->operand[i]);
	offer_all(terminal_raw(cli->out), &line);
	return CLI_OK;
}

static int command_script(struct cli *cli, const struct args *args UNUSED)
{
	const char *shell = cli->command->verb;
	int status = cli_check_unused(cli);

	if (status == CLI_OK)
		fputs(text_same(shell, "bash")    ? bash_script
			: text_same(shell, "zsh") ? zsh_script
						  : fish_script,
			terminal_raw(cli->out));
	return status;
}

/* ---- the command line */

const struct command completion_commands[] = {
	{"completion", "bash", .run = command_script,
		.summary = "Print the completion script for bash",
		.details = "  source <(quorate completion bash)"},
	{"completion", "zsh", .run = command_script,
		.summary = "Print the completion script for zsh",
		.details = "  source <(quorate completion zsh)"},
	{"completion", "fish", .run = command_script,
		.summary = "Print the completion script for fish",
		.details = "  quorate completion fish | source"},
	{"completion", "words", "-- WORD...", 1, ARGS_MAX, .run = command_words,
		.summary = "Print the completions of the last word; used by these scripts"},
	{0},
};
