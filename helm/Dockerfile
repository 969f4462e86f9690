# The chart's image on a base of your choice; './cluster package' builds one without Docker. From the repository's root:
#
#   docker build -f helm/Dockerfile --build-arg SDK=IMAGE --build-arg RUNTIME=IMAGE -t cluster:0.10.0 .
#
# SDK is a Debian or Ubuntu image with the .NET SDK of global.json, RUNTIME one with a C library at least as new as the first one's, OpenSSL 3 and CA certificates; it
# needs no .NET. Both may come from any registry.
# No test builds it. It builds with Buildah on Debian 12 images; Docker is untested.

ARG SDK
ARG RUNTIME

FROM ${SDK} AS build
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
WORKDIR /source
COPY . .
RUN packaging/programs.sh /programs clusterd lockd clusterctl clusterctl-lock clusterd-plugins

FROM ${RUNTIME}
COPY --from=build /programs /usr/local/bin
COPY LICENSE /usr/share/doc/clusterd/copyright
COPY packaging/THIRD-PARTY-NOTICES /usr/share/doc/clusterd/
# Folders that the chart mounts over; without it the daemon finds them ready.
RUN install -d -o 10001 -g 10001 -m 0750 /var/lib/cluster /run/cluster
# A number, so that Kubernetes can see that it is not root. The chart sets the same user.
USER 10001:10001
EXPOSE 7100/tcp 7100/udp 7200/tcp
ENTRYPOINT ["clusterd"]
CMD ["--config", "/etc/cluster/clusterd.yaml"]
