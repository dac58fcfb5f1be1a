#!/usr/bin/env bash
# container.sh USER SOURCE:TARGET… -- VARIABLE=VALUE… COMMAND…
# Runs a command as USER, in a read-only root that has this computer's programs and the given folders. Needs a new mount namespace.
set -euo pipefail
user=$1
shift
mkdir -p root
mount -t tmpfs -o mode=755 none root
for folder in /bin /lib /lib64 /usr /etc /dev /proc /sys "$JAVA_HOME"; do
  [[ ! -d $folder ]] || mount --rbind -o X-mount.mkdir "$folder" "root$folder"
done
while [[ $1 != -- ]]; do
  mount --bind -o X-mount.mkdir "${1%:*}" "root${1##*:}"
  shift
done
mount -o remount,ro root
# The flags let five nodes and the control plane share two cores.
exec chroot --userspec "$user:$user" root env -i PATH=/usr/bin:/bin "JAVA_HOME=$JAVA_HOME" \
  'HUCK_JVM=-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote' \
  KUBERNETES_SERVICE_HOST=10.77.0.1 KUBERNETES_SERVICE_PORT=6443 "${@:2}"
