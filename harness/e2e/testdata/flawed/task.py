"""Asks store.py for a task that stops all requests: task.py HOST PORT SECONDS"""
import socket
import sys

with socket.create_connection((sys.argv[1], int(sys.argv[2]))) as store:
    store.sendall(b'{"task": %f}\n' % float(sys.argv[3]))
    sys.exit(0 if store.recv(100) else "the task failed")
