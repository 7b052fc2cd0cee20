# shellcheck shell=bash
# The parts that the image (deploy/build-image) and the tarball (scripts/release) share. Set $root, then source this file.
# shellcheck disable=SC2034,SC2154 # the variables are shared with those scripts

jdk="$("$root/scripts/find-jdk")"

case "$(uname -sm)" in
    "Linux x86_64") architecture=amd64 ;;
    "Linux aarch64") architecture=arm64 ;;
    *)
        echo "${0##*/}: this machine is $(uname -sm); build on Linux, x86_64 or aarch64" >&2
        exit 1
        ;;
esac

readonly MODULES=java.base,java.logging,java.management,java.naming,java.net.http,java.sql,java.xml,jdk.httpserver,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported

# A fixed order, owner and time, so that an archive's digest depends only on its content.
readonly TAR_MTIME=2026-01-01T00:00:00Z
readonly TAR_OPTIONS=(--sort=name "--mtime=$TAR_MTIME" --owner=0 --group=0 --numeric-owner --mode=a+rX)

# Writes a Java runtime with only the modules that Portolan needs.
link_runtime() { # DIRECTORY [JLINK_OPTION ...]
    "$jdk/bin/jlink" --add-modules "$MODULES" --strip-java-debug-attributes --no-header-files --no-man-pages --output "$@"
}
