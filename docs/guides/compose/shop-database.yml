# The database of shop.yml, on one of the hosts. It uses the network that is there already.
services:
  db:
    image: redis
    container_name: db
    networks: [shop]
    labels:
      meshnet.allow: "from:web tcp/6379"

networks:
  shop:
    external: true
    name: shop_shop
