# One member: the agent, which runs Debian's PostgreSQL. From the root of the source tree:
#   mvn -q -DskipTests package -Ppackages
#   docker build -t matriarch -f packaging/container/Dockerfile .
# compose.yaml next to this file starts three of them with HAProxy.
ARG BASE=debian:trixie-slim

# docker build --target haproxy: HAProxy with the sample of the packages, which finds node1, node2 and node3 here.
FROM ${BASE} AS haproxy
RUN apt-get update && apt-get install -y --no-install-recommends haproxy && rm -rf /var/lib/apt/lists/*
COPY packaging/haproxy/haproxy.cfg /etc/haproxy/
RUN sed -i 's/ 192\.0\.2\.1\([1-3]\):/ node\1:/; s#log /dev/log#log stdout format raw#' /etc/haproxy/haproxy.cfg
CMD ["haproxy", "-W", "-f", "/etc/haproxy/haproxy.cfg"]

FROM ${BASE}
ENV LANG=C.UTF-8 PATH=/opt/matriarch/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
# Major versions from the PostgreSQL project's repository, such as "17 18" for an upgrade. By default, Debian's own version.
ARG POSTGRESQL=
# The UID and GID are fixed, so that later images can use the data on an existing volume.
RUN groupadd --system --gid 999 postgres \
    && useradd --system --uid 999 --gid postgres --home-dir /var/lib/postgresql --shell /bin/bash postgres \
    && mkdir -p /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf \
    && export DEBIAN_FRONTEND=noninteractive && servers=$(for major in $POSTGRESQL; do echo "postgresql-$major"; done) && apt-get update \
    && if [ -n "$servers" ]; then apt-get install -y --no-install-recommends ca-certificates postgresql-common \
        && /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh -y; fi \
    && apt-get install -y --no-install-recommends ca-certificates curl libnss-extrausers pgbackrest \
        ${servers:-postgresql} \
    && rm -rf /var/lib/apt/lists/*
ADD packaging/target/packages/matriarch-*.tar.gz /opt/
COPY packaging/container/matriarch.yml /etc/matriarch/
COPY packaging/container/container-user /opt/
# All persistent data is on one volume, even with a matriarch.yml that uses the paths of the Debian package.
# Any UID may run the image: it can create its directories, read the configuration, which has no secret, and gets the
# name postgres from container-user.
RUN cd /opt && ln -s matriarch-* matriarch && record-classes --quiet \
    && install -d -o postgres -g postgres -m 1777 /var/lib/matriarch /run/postgresql \
    && ln -s /var/lib/matriarch /var/lib/postgresql/matriarch \
    && chown -R postgres:postgres /etc/matriarch && chmod 755 /etc/matriarch \
    && chmod 644 /etc/matriarch/* /etc/pgbackrest.conf container-user && mv container-user matriarch/ \
    && rm -rf /var/lib/extrausers && ln -s /tmp/.extrausers /var/lib/extrausers \
    && sed -i -E 's/^(passwd|group): */&extrausers /' /etc/nsswitch.conf

ENV HOME=/var/lib/postgresql PSQL_HISTORY=/tmp/.psql_history
# A number, because Kubernetes cannot verify runAsNonRoot for a name.
USER 999
VOLUME /var/lib/matriarch
EXPOSE 2380 5432 8008
# An engine may replace an unhealthy container, so this checks only the agent: a replica that is being cloned is healthy. Port 8008
# may be open on one address of the container only.
HEALTHCHECK --start-period=1m CMD for address in 127.0.0.1 $(hostname -I); do for scheme in http https; do \
        curl -sfk -m 5 -o /dev/null "$scheme://$address:8008/liveness" && exit; done; done; exit 1
ENTRYPOINT ["matriarch"]
CMD ["agent", "/etc/matriarch/matriarch.yml"]
