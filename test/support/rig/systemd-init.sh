#!/bin/bash
# Runs as PID 1 of new namespaces: mounts a machine's file systems, and then becomes its systemd.
# Usage: systemd-init.sh ROOT DIRECTORY [SOURCE TARGET]...
# Changes to ROOT go to DIRECTORY, and each SOURCE is mounted read-only. All mounts disappear with the namespaces.
set -euo pipefail
cd "$2"
mkdir -p upper work root
mount -t overlay -o "lowerdir=$1,upperdir=upper,workdir=work" overlay root
cd root
shift 2
while [ $# -gt 0 ]; do
  if [ -d "$1" ]; then mkdir -p ".$2"; else install -D /dev/null ".$2"; fi
  mount --bind -o ro "$1" ".$2"
  shift 2
done
echo head > etc/hostname
echo '127.0.0.1 localhost head' > etc/hosts

# The kernel is shared with the host, so its settings must be read-only.
mount -t proc proc proc
for path in proc/sys proc/sysrq-trigger; do [ ! -e $path ] || mount --bind -o ro $path $path; done
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty} dev
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx
mount -t tmpfs -o mode=755 tmpfs run

# These units would change the host, need a console, or disturb a test at a random time.
mkdir -p run/systemd/system run/host-root
for unit in {systemd-remount-fs,systemd-binfmt,console-getty}.service {apt-daily,apt-daily-upgrade,e2scrub_all,fstrim}.timer; do
  ln -s /dev/null run/systemd/system/$unit
done

pivot_root . run/host-root
cd /
hash -r
umount --lazy --no-mtab /run/host-root
mount --make-rshared /
exec env -i container=grate-tests \
  setpriv --bounding-set=-sys_time,-sys_module,-sys_rawio,-syslog,-audit_control,-audit_read /lib/systemd/systemd
