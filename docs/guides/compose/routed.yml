# A container that hosts and machines outside reach by its address. They need a route to 10.80.0.0/24 by any host of the mesh.
services:
  printer:
    image: nginx
    container_name: printer
    networks:
      office:
        ipv4_address: 10.80.0.80

networks:
  office:
    driver: meshnet
    driver_opts: {mode: routed}
    ipam:
      driver: meshnet
      config:
        - subnet: 10.80.0.0/24
