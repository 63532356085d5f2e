# A web service on several hosts, with a database that only the service may ask.
services:
  web:
    image: nginx
    networks: [shop]
    labels:
      # Every host of the mesh answers on port 8000, whether it has such a container or not.
      meshnet.ingress: "8000:80/tcp"
      meshnet.allow: "tcp/80"
      # The service gets an address of its own, which stays when containers come and go.
      meshnet.vip: "true"

networks:
  shop:
    driver: meshnet
    driver_opts:
      # Containers let in only what their label meshnet.allow says.
      icc: "false"
    ipam:
      driver: meshnet
