#!/bin/bash
# A network of its own: one host for each NAME, with the address 10.9.0.1, 10.9.0.2 and so on, connected by a switch.
# usage: unshare --map-root-user --net --mount network.sh NAME...
#
# Prints `ready`, then runs the lines of its stdin as commands. `on HOST COMMAND...` runs a program on a host. `unplug HOST`
# and `plug HOST` pull and insert the host's cable: packets are lost, and no connection is notified.
set -e
mount -t tmpfs tmpfs /run
mkdir /run/netns
ip link add switch type bridge
ip link set switch up
number=0
for host in "$@"; do
  number=$((number + 1))
  ip netns add "$host"
  ip link add "to-$host" type veth peer name eth0 netns "$host"
  ip link set "to-$host" master switch up
  ip -n "$host" link set lo up
  ip -n "$host" addr add "10.9.0.$number/24" dev eth0
  ip -n "$host" link set eth0 up
done
on() { ip netns exec "$@"; }
unplug() { ip link set "to-$1" nomaster; }
plug() { ip link set "to-$1" master switch; }
echo ready
while read -r line; do eval "$line"; done
# The shell ends with its stdin, and takes all programs with it.
kill -KILL 0
