# docker build -f Containerfile -t assay .
# Run it with --privileged, or the sandbox and most faults are not available.
ARG BASE=debian:13-slim
FROM $BASE AS build
COPY . /src
RUN /src/assay package

FROM $BASE
COPY --from=build /src/build/packages/assay_*.deb /tmp/
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      /tmp/assay_*.deb ca-certificates e2fsprogs libfaketime openssh-client python3 skopeo umoci \
 && rm -rf /tmp/assay_*.deb /var/lib/apt/lists/*
WORKDIR /work
ENTRYPOINT ["assay"]
