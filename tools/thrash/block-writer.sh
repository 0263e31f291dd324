# Runs in the Linux guest. Overwrites eight blocks in turn, each in another object, and first checks that the block still has its previous
# contents. It never pauses, so that a fault meets a request in flight. The last line of /tmp/writer.WRITER is its step or its error.
# usage: sh block-writer.sh DEVICE WRITER
step=0
report() { echo "$*" >>"/tmp/writer.$writer"; }
device=$1 writer=$2
while report $step; do
  block=$(((writer * 8 + step % 8) * 16))
  if [ $step -ge 8 ]; then
    dd if="$device" of="/tmp/block.$writer" bs=4k count=1 skip=$block iflag=direct || { report 'a read has failed'; exit; }
    read -r seen <"/tmp/block.$writer"
    [ "$seen" = "$writer-$((step - 8))" ] || { report "wrong read of block $block at step $step: '$seen'"; exit; }
  fi
  echo "$writer-$step" >"/tmp/block.$writer"
  dd if="/tmp/block.$writer" of="$device" bs=4k seek=$block conv=sync,notrunc oflag=direct || { report 'a write has failed'; exit; }
  step=$((step + 1))
done
