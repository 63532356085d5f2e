# Required: host names or addresses. The mesh is founded once all of them are up.
meshnet_seeds: []

# Required: the output of `meshnet token generate`, the same for all hosts. Keep it in Ansible Vault.
meshnet_secret: ""

# The URL of the directory that deploy/repository has laid out, and the text of its meshnet.asc. Leave both empty if the hosts know the repository already.
meshnet_repository: ""
meshnet_repository_key: ""

# On hosts with several networks: the interface or the CIDR of the one that the mesh uses.
meshnet_advertise: ""

# Further lines for meshnet.conf, such as "meshnet.log-level = debug".
meshnet_settings: ""

# Open the mesh's ports if ufw or firewalld is active on the host.
meshnet_open_firewall: false

# The addresses or CIDRs to open them to. Empty: to everybody, which hosts behind NAT need unless their public addresses are fixed.
meshnet_firewall_sources: []

# Change these together with the ports in meshnet_settings.
meshnet_firewall_ports: [7947/tcp, 7947/udp, 7948/udp, 7949/udp]

# The zone of firewalld that the other hosts are in. Empty: that of the interface with the default route.
meshnet_firewall_zone: ""

# How long to wait for the host to become a member; the role then fails and shows the host's status.
# Use 0 if some seeds are set up only by a later batch or run.
meshnet_wait_seconds: 120
