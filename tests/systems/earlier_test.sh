#!/bin/bash
# usage: earlier_test.sh     tests packaging/release/earlier.sh with a repository whose releases are first unsigned, and then signed.
# GitHub cannot be reached, so `gh` is a mock that serves directories. gpg and the jq filter are real.
set -euo pipefail
script=$(realpath "$(dirname "$0")/../../packaging/release/earlier.sh")
dir=$(mktemp -d)
trap 'GNUPGHOME=$dir/key gpgconf --kill all; rm -rf "$dir"' EXIT
cd "$dir"
mkdir -m 700 key nokey bin
gpg --homedir key --batch --quiet --passphrase '' --quick-gen-key 'A test <test@example.net>' ed25519 sign never 2>/dev/null
cat >bin/gh <<END
#!/bin/sh
[ "\$1" != api ] || exec jq --raw-output --slurp "reverse | \$5" $dir/releases
tag=\$3 to=\$5
shift 5
for name; do [ "\$name" = --pattern ] || cp "$dir/\$tag/\$name" "\$to" || exit 1; done
END
chmod +x bin/gh
: >releases

publish() { # NUMBER signed|unsigned
    mkdir "v$1"
    (
        cd "v$1"
        echo "$1" >"quorate_$1_amd64.deb"
        sha256sum quorate_* >SHA256SUMS
        [ "$2" = unsigned ] || gpg --homedir ../key --batch --armor --detach-sign SHA256SUMS
        jq -n --arg n "$1" '{tag_name: "v\($n)", published_at: "2027-01-0\($n)", assets: [{name: $ARGS.positional[]}]}' --args -- *
    ) >>releases
}
expect() { # KEYRING PATTERN: of the packages that would be signed, or of the error
    rm -rf got
    if GNUPGHOME=$dir/$1 PATH=$dir/bin:$PATH sh "$script" got >log 2>&1; then
        result=$(find got -name '*.deb' -printf '%f\n' | sort | xargs)
    else
        result="error: $(xargs -0 <log | tr '\n' ' ')"
    fi
    grep -Eqx "$2" <<<"$result" || { echo "earlier.sh with $1: expected '$2', got '$result'"; exit 1; }
}

expect nokey ''
publish 1 unsigned
expect nokey ''
expect key ''
publish 2 signed
publish 3 signed
expect key 'quorate_2_amd64.deb quorate_3_amd64.deb'
expect nokey 'error: .*SIGNING_KEY must have the key.*'
publish 4 unsigned
expect key 'error: .*v4 has no SHA256SUMS.asc.*'
echo changed >v2/quorate_2_amd64.deb
expect key 'error: .*quorate_2_amd64.deb: FAILED.*'
