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

# How long to wait for the host to become a member. Use 0 if some seeds are set up only by a later batch or run.
meshnet_wait_seconds: 120
