## make static          one statically linked probe for any Linux, in build/static/ (ARCH=amd64, arm64 or armhf)
## make check-static    the static probes of STATIC_ARCHES in a root without a C library; other processors are emulated (needs root)

STATIC_ARCHES ?= amd64 arm64 armhf
PACKAGES_static := $(PACKAGES_demo) cmake dpkg-dev xz-utils
PACKAGES_static-amd64 := $(if $(filter x86_64,$(shell uname -m)),gcc,gcc-x86-64-linux-gnu)
PACKAGES_static-arm64 := $(if $(filter aarch64,$(shell uname -m)),gcc,gcc-aarch64-linux-gnu)
PACKAGES_static-armhf := gcc-arm-linux-gnueabihf
PACKAGES_qemu := qemu-user-static
triplet_amd64 := x86_64-linux-gnu
triplet_arm64 := aarch64-linux-gnu
triplet_armhf := arm-linux-gnueabihf

.PHONY: static static-all static-probe check-static

static_dir  = build/static/$(ARCH)
static_root = $(CURDIR)/build/deb/sysroot-static-$(ARCH)
static_file = build/static/quorate-probe-$(VERSION)-linux-$(ARCH)

# time_t keeps the size that Debian's archives were compiled with, which on armhf is 32 bits.
static: | build/deps/static $$(if $$(triplet_$$(ARCH)),build/deps/static-$$(ARCH))
	$(if $(triplet_$(ARCH)),,$(error ARCH=$(ARCH) is not supported; accepted: amd64, arm64, armhf))
	$(Q)sh packaging/static/libraries.sh $(ARCH)
	+$(Q)$(MAKE) static-probe ARCH=$(ARCH) SANITIZE= BUILD=$(static_dir) CC="$(triplet_$(ARCH))-gcc --sysroot=$(static_root)" \
		PKG_CFLAGS="-isystem $(static_dir)/include -isystem $(static_root)/usr/include/$(triplet_$(ARCH)) -isystem $(static_root)/usr/include" \
		CFLAGS="-O2 -ffunction-sections -D_FILE_OFFSET_BITS=64 -DSD_JOURNAL_SUPPRESS_LOCATION= -ffile-prefix-map=$(CURDIR)/="
static-all:
	+$(Q)for arch in $(STATIC_ARCHES); do $(MAKE) static ARCH=$$arch || exit 1; done

build/static/charsets.c: packaging/static/charsets.py probe/http/http_charset.c
	$(Q)$(PYTHON) $< <probe/http/http_charset.c >$@.new && mv $@.new $@

# The sysroot precedes the cross compiler's own C library, which gets no security updates. Its glibc has no static PIE for armhf.
STATIC_LIBS := curl nanomsg cares nghttp2 ssl crypto jansson event_core yaml pcre2-8 z psl idn2 unistring brotlidec brotlicommon zstd resolv m
static_archives = $(static_root)/usr/lib/$(triplet_$(ARCH))
static-probe: $(call obj,probe/main.c $(wildcard packaging/static/*.c) build/static/charsets.c) $(call lib,probe proto)
	$(Q)rm -f build/static/quorate-probe-*-linux-$(ARCH)
	$(Q)$(CC) $(if $(filter armhf,$(ARCH)),-static,-static-pie) -s -Wl,-z,relro,-z,now,--gc-sections,--fatal-warnings,-Map=$(static_dir)/link.map \
		-Wl,--wrap=dlopen -B$(static_archives) -L$(static_dir)/lib -L$(static_archives) $(LDFLAGS) -o $(static_file) $^ $(STATIC_LIBS:%=-l%)
	$(Q)$(PYTHON) packaging/static/linked.py $(ARCH)
	@echo "  $(static_file)"

check-static: static-all | build/deps/qemu build/deps/e2e build/deps/peers-basic
	+$(Q)$(MAKE) e2e TEST="$(STATIC_ARCHES:%=static_%)"
