# Containers with addresses of the hosts' own network, by Docker's driver macvlan. MeshNet gives no address out twice, on whatever host.
services:
  printer:
    image: nginx
    networks: [lan]

networks:
  lan:
    driver: macvlan
    driver_opts: {parent: eth0}
    ipam:
      driver: meshnet
      config:
        - subnet: 192.168.205.0/24
          gateway: 192.168.205.1
          # Outside of what the DHCP server gives out.
          ip_range: 192.168.205.128/25
