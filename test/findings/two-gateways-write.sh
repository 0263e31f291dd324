#!/usr/bin/env bash
# Two NVMe-oF gateways can write for one ANA group
#
# A failback waits for 3 seconds, and until both gateways have the newest map. It judges that by their last beacons, even if those are
# older than the failback. So if the gateway that must give the ANA group back has just lost its monitors, the owner becomes active while
# that gateway still serves, until its beacons time out after 7 seconds. The gateways of the script are simulated.
#
# Model: MonNvmeof-mutant-NoExclude
# Monclave: src/service/nvmeofgw/fence.ts
# Seen in: 20
source "$(dirname "$0")/cluster.bash"

[[ $(ceph-mon --version) == *'version 2'* ]] || shown_if false
cd "$(dirname "$0")/../.."
outcome=$(node test/findings/two-gateways-write.ts "$PORT")
echo "$outcome"
shown_if [ "$outcome" = 'gw1 serves 1; gw2 serves 1,2, and is not blocklisted' ]
