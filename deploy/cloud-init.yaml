#cloud-config
# Makes a Debian or Ubuntu host, x86-64 or arm64, a member of a mesh. Give every host the same file; they may start in any order.
# Replace the four values in angle brackets, with the brackets.

write_files:
  # The public key and the address of the repository that deploy/repository has laid out.
  - path: /etc/apt/keyrings/meshnet.asc
    content: |
      <the lines of meshnet.asc>
  - path: /etc/apt/sources.list.d/meshnet.list
    content: |
      deb [signed-by=/etc/apt/keyrings/meshnet.asc] <the repository's URL>/apt stable main

  # Whoever can read the user data can read this, and containers often can, at 169.254.169.254. The safe way for a host that joins an existing mesh is
  # an invitation, which is worthless once used: put the Token of 'meshnet token create --ttl 1h --uses 1 --json' here.
  # For the first hosts, leave this file out and write it from your cloud's secret store in runcmd.
  - path: /etc/meshnet/secret
    permissions: "0600"
    content: |
      <the output of meshnet token generate>

  - path: /etc/meshnet/meshnet.conf
    permissions: "0600"
    content: |
      meshnet.bootstrap {
        # Host names or addresses, such as ["a.example.com", "10.0.0.2"]. The mesh is founded once all of them are up.
        seeds = [<the seed hosts>]
        secret-file = "/etc/meshnet/secret"
      }

package_update: true
packages:
  # Leave it out if the image has Docker.
  - docker.io
  - meshnet

runcmd:
  - [systemctl, enable, --now, meshnet]
