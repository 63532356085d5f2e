# The two daemons of a host: dockerd and meshnet. On a slow machine containerd is a third.

daemon_log() { echo "$(host_home "$1")/log/$2.log"; }

# Inside the host: the daemon's process id, false when it does not run.
daemon_pid() {
  local file
  file=$(host_root "$1")/run/lab/$2.pid
  [ -e "$file" ] && enter "$1" kill -0 "$(<"$file")" 2>/dev/null && cat "$file"
}

# Starts daemon $2 of host $1 and does not wait until it serves.
launch() {
  local log command files
  log=$(daemon_log "$1" "$2")
  case $2 in
    containerd)
      printf '%s\n' 'version = 2' 'disabled_plugins = ["io.containerd.grpc.v1.cri"]' >"$(host_root "$1")/run/lab/containerd.toml"
      command=(containerd --config /run/lab/containerd.toml --root /var/lib/docker/containerd/daemon)
      ;;
    dockerd)
      command=(dockerd --cgroup-parent="/$(host_namespace "$1")")
      # dockerd gives a containerd that it starts itself some seconds, however slow the machine is.
      if [ "$patience" -gt 1 ]; then
        daemon_pid "$1" containerd >/dev/null || start_daemon containerd "$1"
        command+=(--containerd /run/containerd/containerd.sock)
      fi
      # Docker 29 gives each container a time namespace, which Debian's runc 1.1 rejects.
      if [[ $(host_engine "$1") = @(29|[3-9])* && $(enter "$1" runc --version) = 'runc version 1.1.'* ]]; then
        command+=(--feature time-namespaces=false)
      fi
      case $(host_engine "$1") in
        *+containerd) command+=(--feature containerd-snapshotter=true) ;;
        *+nftables)
          command+=(--firewall-backend nftables)
          # With this backend dockerd leaves that to the host's owner, and refuses to start without.
          enter "$1" sysctl -q -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
          ;;
      esac
      ;;
    # As deploy/systemd/meshnet.service does, but with systemd's default soft limit on open files, which the daemon has to raise by itself.
    meshnet)
      files=$(ulimit -Hn)
      command=(prlimit --core=0 --nofile="1024:$((files < 524288 ? files : 524288))" env MALLOC_ARENA_MAX=1)
      command+=(${libraries:+LD_LIBRARY_PATH="$libraries"} meshnet node)
      ;;
  esac
  # shellcheck disable=SC2016 # expanded by the shell inside the host
  enter "$1" bash -c 'name=$1 log=$2; shift 2; setsid "$@" >>"$log" 2>&1 </dev/null & echo $! >"/run/lab/$name.pid"' \
    - "$2" "$log" "${command[@]}"
}

# True once daemon $2 of host $1 answers on its socket.
serves() {
  local run
  run=$(host_root "$1")/run
  case $2 in
    containerd) [ -S "$run/containerd/containerd.sock" ] ;;
    dockerd) curl -sf -o /dev/null --max-time $((2 * patience)) --unix-socket "$run/docker.sock" http://docker/_ping ;;
    # Docker's questions are answered first, those of the command line a moment later.
    meshnet)
      curl -sf -o /dev/null --max-time $((2 * patience)) -X POST --unix-socket "$run/docker/plugins/meshnet.sock" http://meshnet/Plugin.Activate &&
        curl -s -o /dev/null --max-time $((2 * patience)) --unix-socket "$run/meshnet/meshnet.sock" http://meshnet/
      ;;
  esac
}

# Leaves in $served whether it serves: asked again, a daemon on a busy machine might not answer in time.
serves_or_ended() {
  served=yes
  serves "$1" "$2" && return
  served=no
  ! daemon_pid "$1" "$2" >/dev/null
}

# Waits until daemon $2 of host $1 serves; shows the end of its log when it does not.
wait_for_daemon() {
  if wait_until 120 serves_or_ended "$1" "$2" && [ $served = yes ]; then return; fi
  tail -n 20 "$(daemon_log "$1" "$2")" >&2
  die "$2 on docker-node$1 does not answer; the whole log is in $(daemon_log "$1" "$2")"
}

# Starts daemon $1 on each of the hosts that follow, all at once, and waits for them.
start_daemon() {
  local name=$1 number from=$EPOCHREALTIME
  shift
  for number; do launch "$number" "$name"; done
  for number; do wait_for_daemon "$number" "$name"; done
  report "started $name on $(node_names "$@")" "$from"
}

# Sends daemon $2 of host $1 the signal $3 and waits for its end.
stop_daemon() {
  local pid
  pid=$(daemon_pid "$1" "$2") || die "$2 is not running on docker-node$1"
  enter "$1" kill -s "$3" "$pid"
  wait_until 60 daemon_ended "$1" "$2" || die "$2 on docker-node$1 is still running 60 s after signal $3"
}

daemon_ended() { ! daemon_pid "$1" "$2" >/dev/null; }

need_daemon() {
  case $1 in
    dockerd) ;;
    meshnet) [ "$meshnet" = yes ] || die "this lab was made with --no-meshnet" ;;
    *) die "'$1' is not a daemon of a lab host: use dockerd or meshnet" ;;
  esac
}

# The order of a real boot: meshnet's socket must be there when dockerd looks up the driver of its networks.
start_daemons() {
  if [ "$meshnet" = yes ]; then start_daemon meshnet "$@"; fi
  start_daemon dockerd "$@"
}

# "docker-node1, docker-node2"
node_names() {
  local names
  names=$(printf ', docker-node%s' "$@")
  echo "${names:2}"
}

# The docker CLI of host $1's engine against it, run on this machine so that files and pipes are the caller's.
docker_on() { env -u DOCKER_CONTEXT PATH="$(engine_path "$1")$PATH" docker --host "unix://$(host_root "$1")/run/docker.sock" "${@:2}"; }
