# A demonstration cluster with three masters, four nodes and two gateways, each in its own container. See README.md.
# The web app is at http://127.0.0.1:8080 and http://127.0.0.1:8081, and S3 uses ports 9000 and 9001.
name: holdfast

# The containers run single roles, so they start Node.js directly instead of the "holdfast" command.
x-program: &program
  entrypoint: [/usr/lib/holdfast/lib/node]
  working_dir: /usr/lib/holdfast/app

x-loader: &loader
  NODE_OPTIONS: --import=/usr/lib/holdfast/app/tools/bundles.mjs

x-image: &image
  <<: *program
  image: ${HOLDFAST_IMAGE:-holdfast:local}
  # The "keys" service builds the image.
  pull_policy: never

x-role: &role
  <<: *image
  depends_on:
    keys: { condition: service_completed_successfully }
  networks: [inner]
  # Docker restarts a container after a crash, but not after "docker compose kill".
  restart: unless-stopped
  stop_grace_period: 20s

x-settings: &settings
  <<: *loader
  HOLDFAST_CLUSTER_ID: 7e57c1a57e7e57c1a57e7e57c1a57e00
  HOLDFAST_MASTERS: master-1:7300,master-2:7300,master-3:7300
  HOLDFAST_LISTEN: 0.0.0.0:7300
  HOLDFAST_PRESET: demo
  HOLDFAST_AUTHORITY: /keys/authority.crt
  HOLDFAST_JOIN_SECRET_FILE: /keys/join.secret

x-master: &master
  <<: *settings
  HOLDFAST_PEERS: 1=master-1:7300,2=master-2:7300,3=master-3:7300
  HOLDFAST_AUTHORITY_FILE: /keys/authority.pem

x-gateway: &gateway
  <<: *settings
  HOLDFAST_HOST: 0.0.0.0
  HOLDFAST_S3_PORT: "9000"
  HOLDFAST_ADDRESSES_FILE: /keys/addresses.json
  HOLDFAST_CACHE_DIRECTORY: /data/cache

x-urls:
  - &first-url http://127.0.0.1:${HOLDFAST_PORT:-8080}
  - &second-url http://127.0.0.1:${HOLDFAST_SECOND_PORT:-8081}

services:
  master-1:
    <<: *role
    command: packages/master/src/main.ts --id 1 --name master-1
    environment: *master
    volumes: ["master-1:/data", "keys:/keys:ro"]
  master-2:
    <<: *role
    command: packages/master/src/main.ts --id 2 --name master-2
    environment: *master
    volumes: ["master-2:/data", "keys:/keys:ro"]
  master-3:
    <<: *role
    command: packages/master/src/main.ts --id 3 --name master-3
    environment: *master
    volumes: ["master-3:/data", "keys:/keys:ro"]

  node-1:
    <<: *role
    command: packages/chunkserver/src/main.ts --name node-1 --advertise node-1:7300
    environment: *settings
    volumes: ["node-1:/data", "keys:/keys:ro"]
  node-2:
    <<: *role
    command: packages/chunkserver/src/main.ts --name node-2 --advertise node-2:7300
    environment: *settings
    volumes: ["node-2:/data", "keys:/keys:ro"]
  node-3:
    <<: *role
    command: packages/chunkserver/src/main.ts --name node-3 --advertise node-3:7300
    environment: *settings
    volumes: ["node-3:/data", "keys:/keys:ro"]
  node-4:
    <<: *role
    command: packages/chunkserver/src/main.ts --name node-4 --advertise node-4:7300
    environment: *settings
    volumes: ["node-4:/data", "keys:/keys:ro"]

  gateway-1:
    <<: *role
    command: packages/gateway/src/main.ts --name gateway-1 --run-directory /data
    environment:
      <<: *gateway
      HOLDFAST_PUBLIC_URL: *first-url
      HOLDFAST_S3_PUBLIC_URL: http://127.0.0.1:${HOLDFAST_S3_PORT:-9000}
    volumes: ["gateway-1:/data", "keys:/keys:ro"]
    networks: [inner, default]
    ports: ["127.0.0.1:${HOLDFAST_PORT:-8080}:8080", "127.0.0.1:${HOLDFAST_S3_PORT:-9000}:9000"]
  gateway-2:
    <<: *role
    command: packages/gateway/src/main.ts --name gateway-2
    environment:
      <<: *gateway
      HOLDFAST_PUBLIC_URL: *second-url
      HOLDFAST_S3_PUBLIC_URL: http://127.0.0.1:${HOLDFAST_SECOND_S3_PORT:-9001}
    volumes: ["gateway-2:/data", "keys:/keys:ro"]
    networks: [inner, default]
    ports: ["127.0.0.1:${HOLDFAST_SECOND_PORT:-8081}:8080", "127.0.0.1:${HOLDFAST_SECOND_S3_PORT:-9001}:9000"]

  # Creates the cluster's keys at the first start, and exits.
  keys:
    <<: *program
    image: ${HOLDFAST_IMAGE:-holdfast:local}
    build: ..
    command: [packages/supervisor/src/try-out.ts, keys, *first-url, *second-url]
    environment: *settings
    volumes: ["keys:/data"]
    network_mode: none

  # Waits until the cluster is ready, prints the setup link, and exits. You can run it again at any time.
  welcome:
    <<: *image
    command: [packages/supervisor/src/try-out.ts, welcome, *first-url, "http://gateway-1:8080"]
    environment: *loader
    depends_on: [gateway-1]
    volumes: ["gateway-1:/data:ro"]
    networks: [inner]

networks:
  # On an internal network, looking up a stopped container fails immediately instead of querying external DNS.
  inner: { internal: true }

volumes:
  keys:
  master-1:
  master-2:
  master-3:
  node-1:
  node-2:
  node-3:
  node-4:
  gateway-1:
  gateway-2:
