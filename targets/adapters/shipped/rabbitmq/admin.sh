#!/bin/bash
# Usage: admin.sh SERVER rebalance|reclaim-memory
# The tools beside the server are RabbitMQ's own. Those in PATH may change the account and the cookie.
set -euo pipefail
TOOLS=$(dirname "$1")
export RABBITMQ_CTL_ERL_ARGS="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"
if [ "$2" = rebalance ]; then
  "$TOOLS/rabbitmq-queues" --silent rebalance quorum >&2
  echo "rebalanced the queues"
else
  QUEUE=$("$TOOLS/rabbitmqctl" --silent list_queues name --timeout 5 | shuf -n 1)
  "$TOOLS/rabbitmq-queues" --silent reclaim_quorum_memory "${QUEUE:?there is no queue}"
  # Current versions only collect garbage there. The old WAL goes once it is in the segments.
  WAL=$(find data -path '*/quorum/*' -name '*.wal' | sort | tail -n 1)
  "$TOOLS/rabbitmqctl" eval 'ra_log_wal:force_roll_over(ra_log_wal).' >&2
  for _ in {1..100}; do
    [ -e "${WAL:?there is no WAL}" ] || exec echo "reclaimed the memory of $QUEUE, and flushed ${WAL##*/}"
    sleep 0.1
  done
  echo "${WAL##*/} was not flushed" >&2
  exit 1
fi
