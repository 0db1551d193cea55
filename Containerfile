# SPDX-License-Identifier: Apache-2.0
# Kezek's two images, which ops/container and compose.yaml build. BASE must be Debian 12 or 13.
ARG BASE=docker.io/library/debian:13
ARG MICROMAMBA=docker.io/mambaorg/micromamba:2

FROM ${MICROMAMBA} AS micromamba

# ---- tools: the environment of ops/try and ops/test. It has no sources, because the checkout is mounted. ----

FROM ${BASE} AS compilers
COPY ops/setup ops/packages.txt ops/debian-release ops/debian-mirror ops/private-apt.sh ops/progress ops/raft-source \
    ops/toolchain /opt/setup/ops/
COPY ops/cmake/KezekHardening.cmake ops/cmake/KezekRaft.cmake /opt/setup/ops/cmake/
COPY ops/cmake/libraft /opt/setup/ops/cmake/libraft
# policy-rc.d keeps packages from starting their servers.
RUN printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d && \
    apt-get -qq update && apt-get -qq install --no-install-recommends -y ca-certificates tini >/dev/null
COPY --from=micromamba /bin/micromamba /usr/local/bin/
# The secrets are the optional output of ops/network-settings. No layer records them.
RUN --mount=type=secret,id=settings --mount=type=secret,id=authorities.pem \
    if [ -f /run/secrets/settings ]; then while read -r line; do export "$line"; done </run/secrets/settings; fi && \
    /opt/setup/ops/toolchain --install
RUN /opt/setup/ops/setup unit && apt-get clean

FROM compilers AS tools
ARG PACKAGES=run
RUN /opt/setup/ops/setup "$PACKAGES" && apt-get clean
# The caller needs an account, for programs that look up their user's name.
ARG USER_ID=1000
ARG GROUP_ID=1000
RUN groupadd --non-unique --gid "$GROUP_ID" developer && \
    useradd --non-unique --no-log-init --create-home --uid "$USER_ID" --gid "$GROUP_ID" developer && \
    git config --system safe.directory /kezek
ENV HOME=/home/developer LANG=C.UTF-8
WORKDIR /kezek
# tini reaps orphans, and sends each signal to the whole process group, as a terminal does.
ENTRYPOINT ["tini", "-g", "--"]

# ---- programs: the node, the gateway with the portal, and the command-line tools ----

FROM compilers AS build
RUN /opt/setup/ops/setup run
ENV CMAKE_PREFIX_PATH=/opt/setup/build/libraft
COPY . /kezek
WORKDIR /kezek
ARG KZ_PACKAGE_VERSION=""
RUN --mount=type=secret,id=settings --mount=type=secret,id=authorities.pem \
    if [ -f /run/secrets/settings ]; then while read -r line; do export "$line"; done </run/secrets/settings; fi && \
    cmake --preset release -DKZ_TESTS=OFF -DKZ_REQUIRE_PORTAL=ON -DKZ_JANSSON_SOURCE=/opt/setup/build/jansson && \
    cmake --build --preset release && DESTDIR=/staging cmake --install build/release --strip >/dev/null
# kezek-town needs Python, which the image does not have. The packages are those of the libraries that the others link.
RUN rm /staging/usr/local/bin/kezek-town && \
    objdump -p /staging/usr/local/*bin/* | sed -n "s|^ *NEEDED *|*/$(uname -m)-linux-gnu/|p" | \
    xargs dpkg-query --search | cut -d : -f 1 | sort -u >/staging/packages

FROM ${BASE} AS programs
COPY --from=build /staging/packages /tmp/packages
RUN apt-get -qq update && \
    DEBIAN_FRONTEND=noninteractive xargs apt-get -qq install --no-install-recommends -y ca-certificates \
        </tmp/packages >/dev/null && \
    apt-get clean && rm -r /tmp/packages /var/lib/apt/lists/* && \
    useradd --uid 7001 --user-group --home-dir /var/lib/kezek kezek && install -d -o kezek -g kezek -m 700 /var/lib/kezek
COPY --from=build /staging/usr/local/bin /usr/local/bin
COPY --from=build /staging/usr/local/sbin /usr/local/sbin
COPY --from=build /staging/usr/local/share/kezek /usr/local/share/kezek
RUN for program in kezekd kezek-gateway kezek kezek-audit; do $program --version || exit; done
# For compose.yaml. A new volume gets the owner of the directory at which it is mounted.
COPY --chmod=755 ops/compose-service /usr/local/bin/
RUN install -d -o kezek -g kezek /etc/kezek /run/kezek-pseudonyms /var/lib/kezek-administrator
USER kezek
WORKDIR /var/lib/kezek
VOLUME /var/lib/kezek
CMD ["kezekd", "--help"]
