#!/bin/sh
# After etcd_image.sh, as root: builds the OCI layout `official`, with the habits of official images.
# It starts as root, finds its address by its host name, hands over its data and changes user.
set -eu
for program in sh hostname chown setpriv; do
  command -v $program
  ldd "$(command -v $program)" | grep -o '/[^ ]*'
done | sort -u | xargs cp -L --parents -t root
{
  echo "#!$(command -v sh) -e"
  cat <<'END'
echo "starting $(hostname)" >/dev/stderr
chown -R 1000:1000 /var/lib/etcd/
url=http://$(hostname -i)
exec setpriv --reuid 1000 --regid 1000 --clear-groups etcd --name="$HOSTNAME" \
  --listen-client-urls="$url:$1" --advertise-client-urls="$url:$1" \
  --listen-peer-urls="$url:$2" --initial-advertise-peer-urls="http://$HOSTNAME:$2" --initial-cluster="$3" \
  --heartbeat-interval=50 --election-timeout=500 --logger=zap --log-outputs="/dev/stderr,$4/own.log"
END
} >root/entrypoint
chmod -R a+rX root
chmod 755 root/entrypoint
umoci init --layout official
umoci new --image official:latest
umoci insert --image official:latest root /
umoci config --image official:latest --config.entrypoint /entrypoint \
  --config.env ETCD_DATA_DIR=/var/lib/etcd/etcd --config.volume /var/lib/etcd
