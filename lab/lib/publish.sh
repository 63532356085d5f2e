# Publishes meshnet to artifacts/meshnet unless it is there already, made from these very sources. It is a native program, which takes minutes to
# compile; with MESHNET_NATIVE=no one for the .NET runtime of this machine, which takes seconds. MESHNET_NATIVE=auto keeps a native one that
# is up to date, and otherwise means no. An argument names the architecture; another one than this machine's is cross-compiled, and always native.
. "$(dirname "$(readlink -f "$0")")/common.sh"
. "$lab_lib/product.sh"

native=${MESHNET_NATIVE:-yes}
[[ $native =~ ^(yes|no|auto)$ ]] || die "'$native' is not a value for MESHNET_NATIVE: use yes, no or auto"
architecture=${1:-$(own_architecture)}
program=$(program_directory "$architecture")
target=(--use-current-runtime)
if [ "$architecture" != "$(own_architecture)" ]; then
  native=yes tools=$(machine_name "$architecture")-linux-gnu
  # The libraries are compiled for the program's processor, but into a folder whose name does not say for which.
  build_directory+=-$architecture
  target=(-r "linux-${architecture/amd/x}" -p:CppCompilerAndLinker="$tools-gcc" -p:ObjCopyName="$tools-objcopy")
fi
sources=$(source_stamp) built=$(cat "$program.stamp" 2>/dev/null || true)
if [ "$native" = auto ]; then native=no && [ "$built" != "$sources yes" ] || native=yes; fi
stamp="$sources $native"
if [ -x "$program/meshnet" ] && [ "$stamp" = "$built" ]; then exit 0; fi

share_compiler
trap stop_compiler EXIT
rm -rf "$program" "$program.stamp"

publish_native() {
  local log=$artifacts/publish.log news missing hint=''
  missing=$(missing_toolchain "$architecture" | paste -sd ' ')
  [ -z "$missing" ] || die "a native program needs a linker: apt-get install $missing"
  # The native restore uses no lock file: see Directory.Build.props.
  "$(dotnet_root)/dotnet" restore "$repository/src/Node" --locked-mode --artifacts-path "$artifacts/build/locked" -v q -nodeReuse:false >&2 </dev/null ||
    die "the NuGet packages of src/Node/packages.lock.json could not be restored; after changing a reference, run 'dotnet restore MeshNet.sln'"
  [ "$architecture" != "$(own_architecture)" ] || hint='; for development, MESHNET_NATIVE=no spares them'
  say "compiling meshnet to a native program, which takes some minutes$hint" >&2
  publish "$program" "${target[@]}" -p:PublishAot=true -p:DebugType=none -p:StripSymbols=true >"$log" 2>&1 ||
    { cat "$log" >&2; return 1; }
  # What these libraries find by name the compiler cannot follow; the lab's tests have seen that it is all there.
  news=$({ grep -o "Assembly '[^']*' produced [a-zA-Z ]* warnings" "$log" || true; } | LC_ALL=C sort -u | LC_ALL=C comm -13 "$repository/src/Node/native.warnings" -)
  [ -z "$news" ] || die "the native program may lack parts of a library that src/Node/native.warnings does not name: $news"
}

if [ "$native" = yes ]; then publish_native; else publish_for_runtime "$program"; fi
echo "$stamp" >"$program.stamp"
# Run with sudo in a user's clone, the build must not lock that user out of his own tree.
find "$artifacts" -user root -exec chown -h --reference="$repository" {} +
