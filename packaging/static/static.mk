# The statically linked programs, and their test.

STATIC_OPTIMIZE ?= -O2
STATIC_ARCHES ?= amd64 arm64 armhf
PACKAGES_static := $(PACKAGES_demo) clang-22 cmake dpkg-dev xz-utils
PACKAGES_static-amd64 := $(if $(filter x86_64,$(shell uname -m)),gcc,gcc-x86-64-linux-gnu)
PACKAGES_static-arm64 := $(if $(filter aarch64,$(shell uname -m)),gcc,gcc-aarch64-linux-gnu)
PACKAGES_static-armhf := gcc-arm-linux-gnueabihf
PACKAGES_qemu := qemu-user-static
PACKAGES_qemu-shared := qemu-user
triplet_amd64 := x86_64-linux-gnu
triplet_arm64 := aarch64-linux-gnu
triplet_armhf := arm-linux-gnueabihf

.PHONY: static static-all static-programs check-static

# HTTP3=1 builds only the probe, against Debian 13 and the curl of its backports. That is not the default, because this curl rejects
# some HTTP/1.1 responses that Debian 12's accepts.
static_http3 = $(if $(filter 1,$(HTTP3)),http3-)
static_build = $(static_http3)$(ARCH)
static_dir  = build/static/$(static_build)
static_root = $(CURDIR)/build/deb/sysroot-static-$(static_build)
static_names = quorate-probe $(if $(static_http3)$(filter armhf,$(ARCH)),,quorate-coordinator quorate)
# time_t keeps the size that Debian's archives were compiled with: on armhf, 32 bits in Debian 12 and 64 bits in Debian 13.
static_sizes = -D_FILE_OFFSET_BITS=64$(if $(static_http3), -D_TIME_BITS=64)

# The compiler's run-time library is of the same release of Debian as the others, because a bill of materials can name only one.
static: | build/deps/static $$(if $$(triplet_$$(ARCH)),build/deps/static-$$(ARCH))
	$(if $(triplet_$(ARCH)),,$(error ARCH=$(ARCH) is not supported; accepted: amd64, arm64, armhf))
	$(Q)sh packaging/static/libraries.sh $(static_build) "$(static_sizes)"
	+$(Q)$(MAKE) static-programs ARCH=$(ARCH) SANITIZE= QUICK= BUILD=$(static_dir) \
		CC="clang-22 --target=$(triplet_$(ARCH)) --gcc-toolchain=$(if $(static_http3),$(static_root))/usr --sysroot=$(static_root)" \
		PKG_CFLAGS="-isystem $(static_dir)/include -isystem $(static_root)/usr/include/$(triplet_$(ARCH)) -isystem $(static_root)/usr/include \
			-isystem $(static_root)/usr/include/glib-2.0 -isystem $(static_archives)/glib-2.0/include" \
		CFLAGS="$(STATIC_OPTIMIZE) -ffunction-sections $(static_sizes) -DSD_JOURNAL_SUPPRESS_LOCATION= -ffile-prefix-map=$(CURDIR)/="
static-all:
	+$(Q)for arch in $(STATIC_ARCHES); do for http3 in 0 1; do $(MAKE) static ARCH=$$arch HTTP3=$$http3 || exit 1; done; done

build/static/charsets.c: packaging/static/charsets.py proto/base/charset.c
	$(Q)$(PYTHON) $< <proto/base/charset.c >$@.new && mv $@.new $@

# `quorate setup` installs what the packages bring besides programs and manuals.
build/static/system_files.c: packaging/static/system_files.py packaging/packaging.mk \
		$(wildcard $(addsuffix /*,$(addprefix packaging/,systemd examples monitoring)) cli/discover/discover-*)
	$(Q)rm -rf $(@D)/system && $(MAKE) -s install-system DESTDIR=$(@D)/system
	$(Q)install -D -m 755 -t $(@D)/system/usr/libexec/quorate $(filter cli/%,$^)
	$(Q)$(PYTHON) $< $(@D)/system >$@.new && mv $@.new $@

# Objects precede archives, so those of this directory replace their namesakes in the C library and in ours.
static_common = $(call obj,$(addprefix packaging/static/,curl.c iconv.c libc.c resolve.c systemd.c) build/static/charsets.c probe/net/system_ca.c)
$(BUILD)/static/quorate-probe: $(call obj,probe/main.c) $(call lib,probe proto)
$(BUILD)/static/quorate-coordinator: $(call obj,coordinator/main.c packaging/static/postgres.c $(WEB_SRC)) $(call lib,coordinator core proto)
$(BUILD)/static/quorate: $(call obj,$(SRC_quorate) build/static/system_files.c) $(call lib,cli core proto)
$(call obj,packaging/static/postgres.c): OWN_CFLAGS = $(LIBPQ_CFLAGS)

# The sysroot precedes the cross compiler's own C library, which gets no security updates. Its glibc has no static PIE for armhf.
# The programs are linked each time, because a user may have replaced an archive.
STATIC_LIBS := curl $(if $(static_http3),nghttp3 ngtcp2_crypto_ossl ngtcp2) nanomsg cares nghttp2 event_openssl event_pthreads event_extra \
	event_core ssl crypto jansson sqlite3 glib-2.0 yaml pcre2-8 z psl idn2 unistring brotlidec brotlicommon zstd resolv m
static_file = build/static/$(@F)-$(static_http3)$(1)-linux-$(ARCH)
static_archives = $(static_root)/usr/lib/$(triplet_$(ARCH))
$(addprefix $(BUILD)/static/,quorate-probe quorate-coordinator quorate): $(static_common) FORCE
	@mkdir -p $(@D)
	$(Q)$(CC) $(if $(filter armhf,$(ARCH)),-static,-static-pie) -s -Wl,-z,relro,-z,now,--gc-sections,--fatal-warnings,-Map=$@.map \
		-Wl,--wrap=dlopen,--wrap=curl_easy_init,--wrap=curl_easy_reset -B$(static_archives) -L$(static_dir)/lib -L$(static_archives) \
		$(LDFLAGS) -o $@ $(filter %.o,$^) $(filter %.a,$^) $(STATIC_LIBS:%=-l%)
	$(Q)rm -f $(call static_file,[0-9]*) && cp $@ $(call static_file,$(VERSION))
	@echo "  $(call static_file,$(VERSION))"
static-programs: $$(addprefix $(BUILD)/static/,$$(static_names))
	$(Q)$(PYTHON) packaging/static/linked.py $(static_build) $(static_names)

build/hosts/.done: tests/systems/hosttree.sh | build/deps/hosts
	$(Q)sh $< && touch $@

STATIC_TESTS := $(STATIC_ARCHES:%=static_%) $(addprefix static_alert_,$(filter-out armhf,$(STATIC_ARCHES))) static_resolver static_setup static_release \
	static_tolerance loading_static static_kernel $(patsubst %,static_http3_%,$(filter arm%,$(STATIC_ARCHES))) \
	$(if $(filter armhf,$(STATIC_ARCHES)),static_2038) http3
check-static: static-all | build/deps/qemu build/deps/e2e build/deps/peers-basic
	+$(Q)PROBE=$(CURDIR)/build/static/quorate-probe-http3-$(VERSION)-linux-$(NATIVE) $(MAKE) e2e TEST="$(STATIC_TESTS)"
