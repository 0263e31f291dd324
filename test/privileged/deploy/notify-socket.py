"""Systemd's side of NOTIFY_SOCKET: each message that comes to the socket at PATH is printed as a line of JSON.

usage: notify-socket.py PATH, where a leading @ stands for a name that is no file. The first line is null: it listens.
"""
import json
import socket
import sys

receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
receiver.bind(sys.argv[1].replace('@', '\0', 1) if sys.argv[1].startswith('@') else sys.argv[1])
print('null', flush=True)
while True:
    print(json.dumps(receiver.recv(4096).decode().split('\n')), flush=True)
