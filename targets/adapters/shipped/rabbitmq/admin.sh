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
  echo "reclaimed the memory of $QUEUE"
fi
