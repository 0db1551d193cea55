# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Gives apt other suites of Debian without changing the machine's sources, so that not even an interrupted script can
# leave a source behind. apt verifies the signatures as usual, and uses the machine's proxy settings.

# create_private_apt: sets `apt_directory` to a temporary directory, which is removed when the shell exits. With the
# file apt.conf in it, apt keeps its package lists there, and needs no root to update them.
create_private_apt() {
    apt_directory=$(mktemp -d)
    trap 'rm -rf "$apt_directory"' EXIT
    mkdir -p "$apt_directory"/{lists/partial,empty}
    cat >"$apt_directory/apt.conf" <<END
Dir::State::Lists "$apt_directory/lists";
Dir::Cache { PkgCache ""; SrcPkgCache ""; };
APT::Default-Release "";
Acquire { Retries "1"; Languages "none"; http::Timeout "30"; https::Timeout "30"; };
#clear APT::Update::Pre-Invoke;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
END
}

# private_apt ARGUMENT...: runs apt-get for a download. apt's own user could not write to the directory.
private_apt() {
    apt-get -qq -c "$apt_directory/apt.conf" -o APT::Sandbox::User= -o Dir::State::Status=/dev/null \
        -o Dir::Cache="$apt_directory" -o Dir::Etc::Preferences=/dev/null \
        -o Dir::Etc::PreferencesParts="$apt_directory/empty" "$@"
}

# open_suites deb|deb-src SUITE...: creates a private apt that has only these suites, from this machine's Debian mirror.
# It fails with apt's message unless all of them are available.
open_suites() {
    local ops=${BASH_SOURCE[0]%/*} mirror uri key
    mirror=$("$ops/debian-mirror" "$("$ops/debian-release")") || return
    read -r uri key <<<"$mirror"
    create_private_apt
    printf 'Types: %s\nURIs: %s\nSuites: %s\nComponents: main\nSigned-By: %s\nTargets: Packages Sources\n' \
        "$1" "$uri" "${*:2}" "$key" >"$apt_directory/debian.sources"
    echo "Dir::Etc { SourceList \"$apt_directory/debian.sources\"; SourceParts \"$apt_directory/empty\"; };" \
        >>"$apt_directory/apt.conf"
    private_apt --error-on=any update >&2
}

# fetch_source SUITE PACKAGE VERSION DIRECTORY: unpacks the upstream part of Debian's source package into DIRECTORY,
# unless it is already there. The file PACKAGE.dsc comes last, because it marks a complete source. The caller
# defines `fail`.
fetch_source() (
    local suite=$1 package=$2 version=$3 directory
    directory=$(realpath --canonicalize-missing "$4")
    [ ! -f "$directory/$package.dsc" ] || exit 0
    { open_suites deb-src "$suite" && cd "$apt_directory" &&
        private_apt --only-source --download-only source "$package" >/dev/null; } ||
        fail "cannot download the source package $package of Debian's $suite. Check the network, that the mirror has" \
            "this suite with its sources, and that debian-archive-keyring is up to date. Without a network, unpack" \
            "version $version into $directory, and copy the package's .dsc file there as $package.dsc."
    [ -f "${package}_$version.orig.tar.gz" ] ||
        fail "Debian's $suite has $(echo "$package"_*.dsc), but Kezek needs version $version"
    mkdir -p "$directory"
    tar xf "${package}_$version.orig.tar.gz" --no-same-owner --strip-components=1 -C "$directory"
    cp "$package"_*.dsc "$directory/$package.dsc"
)
