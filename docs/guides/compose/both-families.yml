# Containers with IPv4 and IPv6 addresses on all hosts.
services:
  node:
    image: nginx
    networks: [both]

networks:
  both:
    driver: meshnet
    driver_opts:
      # Outbound traffic and published ports get IPv6 too.
      single-interface: "true"
    enable_ipv6: true
    ipam:
      driver: meshnet
      config:
        - subnet: 10.69.0.0/24
        - subnet: fd00:69::/64
