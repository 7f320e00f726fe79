# The image of consul-kv. Build it in the directory of the unpacked archive for Linux:
#
#   docker build -t consul-kv:VERSION -f share/container/Dockerfile .
ARG BASE=debian:trixie-slim

FROM $BASE AS system
# The tools are those that health checks and start scripts expect in Consul's image.
RUN export DEBIAN_FRONTEND=noninteractive \
 && apt-get -qq -o Acquire::Retries=3 update \
 && apt-get -qq -o Acquire::Retries=3 upgrade -y \
 && apt-get -qq -o Acquire::Retries=3 install -y --no-install-recommends \
      busybox ca-certificates curl jq net-tools netcat-openbsd tini \
 && for tool in ip nslookup ping ps vi wget; do ln -s /bin/busybox /usr/local/bin/$tool; done \
 && find / -xdev -type f -perm /6000 -exec chmod ug-s {} + \
 && find /usr/share/doc -type f ! -name copyright -delete \
 && rm -rf /usr/share/info/* /usr/share/locale/* /usr/share/man/* /var/cache/* /var/lib/apt/lists/* /var/log/*
# The ids are those of Consul's image, so existing volumes stay writable. Platforms that choose the user give it group 0.
RUN echo 'consul:x:100:1000::/consul:/usr/sbin/nologin' >>/etc/passwd \
 && echo 'consul:x:1000:' >>/etc/group \
 && install -d -o 100 -g 0 -m 0770 /consul/data \
 && install -d -o 100 -g 0 -m 0775 /consul/config \
 && ln -s /usr/lib/consul-kv/bin/consul /usr/bin/consul \
 && ln -s /usr/lib/consul-kv/share/container/entrypoint /usr/local/bin/docker-entrypoint.sh \
 && ln -s /usr/lib/consul-kv/share/container/healthcheck /usr/local/bin/consul-healthcheck

# A new stage, because deleting files of the base does not make its layer smaller.
FROM scratch
COPY --from=system / /
COPY . /usr/lib/consul-kv

LABEL org.opencontainers.image.title=consul-kv org.opencontainers.image.version=VERSION
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
USER 100:1000
VOLUME /consul/data
EXPOSE 8300 8301 8301/udp 8302 8302/udp 8500 8600 8600/udp
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["consul-healthcheck"]
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["agent", "-dev", "-client", "0.0.0.0"]
