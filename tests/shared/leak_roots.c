// SPDX-License-Identifier: MIT
/*
 * Part of each program with AddressSanitizer. At the exit, LeakSanitizer searches all global
 * variables for pointers, including 11 MB of tables in GCC's sanitizer libraries, which takes two
 * fifths of the time of a short command. This makes it search those of all other modules.
 */
#include <link.h>
#include <stdlib.h>
#include <string.h>

/* As in <sanitizer/lsan_interface.h>, which Clang has only with its runtime package. */
void __lsan_register_root_region(const void *begin, size_t size);
const char *__lsan_default_options(void);

const char *__lsan_default_options(void)
{
	return "use_globals=0";
}

static int add_module(
	struct dl_phdr_info *module, [[maybe_unused]] size_t size, [[maybe_unused]] void *arg)
{
	if (strstr(module->dlpi_name, "/libasan.so") || strstr(module->dlpi_name, "/libubsan.so"))
		return 0;
	for (const ElfW(Phdr) *p = module->dlpi_phdr; p < module->dlpi_phdr + module->dlpi_phnum;
		p++)
		if (p->p_type == PT_LOAD && (p->p_flags & PF_W))
			__lsan_register_root_region(
				(const void *)(module->dlpi_addr + p->p_vaddr), p->p_memsz);
	return 0;
}

/* It runs late, so that it also finds the libraries that were loaded meanwhile. */
static void add_modules(void)
{
	dl_iterate_phdr(add_module, nullptr);
}

[[gnu::constructor]] static void start(void)
{
	atexit(add_modules);
}
