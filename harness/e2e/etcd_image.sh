#!/bin/sh
# Builds an image of the installed etcd in the working directory, without a container engine:
# the OCI layout `layout` and the `docker save` archive etcd.tar. It has no shell, runs as the
# user 1000, and keeps its data behind a symbolic link.
set -eu
umoci init --layout layout
umoci new --image layout:latest
mkdir -p root/etc root/srv/etcd root/var/lib
{ command -v etcd; ldd "$(command -v etcd)" | grep -o '/[^ ]*'; } | xargs cp -L --parents -t root
ln -s /srv/etcd root/var/lib/etcd
echo 'etcd:x:1000:1000::/srv/etcd:/bin/false' >root/etc/passwd
chmod -R a+rX root
umoci insert --rootless --image layout:latest root /
umoci config --image layout:latest --config.entrypoint etcd --config.cmd --name=default --config.user etcd \
  --config.env ETCD_DATA_DIR=/var/lib/etcd/etcd --config.volume /var/lib/etcd --config.workingdir /srv
skopeo copy --quiet oci:layout docker-archive:etcd.tar:etcd:test
