# Becomes the first process of a test machine: init.sh NUMBER HOME BASE, run in the machine's fresh namespaces.
set -eu
number=$1 home=$2 base=$3 root=$2/root

mkdir -p "$home"/{disk,work,docker,root}
mount --make-rprivate /
mount -t overlay overlay -o "lowerdir=$base,upperdir=$home/disk,workdir=$home/work" "$root"
# The engine's own files cannot lie on an overlay: its storage driver is one itself.
mkdir -p "$root/var/lib/docker"
mount --bind "$home/docker" "$root/var/lib/docker"

mount -t proc proc "$root/proc"
mount -t sysfs sysfs "$root/sys"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
mount -t tmpfs -o mode=755 tmpfs "$root/run"
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
mkdir "$root/dev/net"
for device in null zero full random urandom tty net/tun; do
  touch "$root/dev/$device"
  mount --bind "/dev/$device" "$root/dev/$device"
done
mkdir "$root"/dev/{pts,shm}
mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"

hostname "deb$number"
echo "deb$number" >"$root/etc/hostname"
# The base has one too, with which all machines would be clones of each other.
if [ ! -s "$home/disk/etc/machine-id" ]; then
  tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
  ln -sf /etc/machine-id "$root/var/lib/dbus/machine-id"
fi
echo "127.0.0.1 localhost deb$number" >"$root/etc/hosts"
ip link set lo up
echo 0 >/proc/sys/net/ipv4/ip_forward

mkdir -p "$root/former"
cd "$root"
pivot_root . former
umount -l /former
rmdir /former
# systemd expects to hear what kind of container this is.
exec env -i container=other PATH=/usr/sbin:/usr/bin:/sbin:/bin /lib/systemd/systemd --log-target=console
