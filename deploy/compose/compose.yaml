# Three members on one host, for development and tests. In this folder:
#
#   cp /path/to/quorate-0.10.0.tgz .
#   npm install --global ./quorate-0.10.0.tgz
#   (umask 077; echo "QUORATE_SECRET=$(quorate secret)" > .env)
#   docker compose up --build --wait
#   docker compose exec a quorate status
#
# Add your app as another service, which connects to a:7400, b:7400 and c:7400.
# With the client secret it can read, write and delete all data. To restrict it, set "clientsFile" (see
# docs/operations/security.md) and mount that file's folder: a mount of the file alone misses its replacement.
# No member has depends_on, because none becomes healthy before all three have started.
name: quorate

x-member: &member
  build: .
  init: true
  restart: unless-stopped
  stop_grace_period: 60s
  healthcheck:
    test:
      - CMD
      - node
      - -e
      - "fetch('http://127.0.0.1:7401/ready').then((answer) => process.exit(answer.ok ? 0 : 1))"
    interval: 5s
    timeout: 3s
    start_period: 60s

x-secret: &secret
  QUORATE_SECRET: ${QUORATE_SECRET:?put the output of quorate secret into .env}

services:
  a:
    <<: *member
    environment: { <<: *secret, QUORATE_HERE: a }
    volumes: ["data-a:/var/lib/quorate", "./quorate.json:/etc/quorate/quorate.json:ro"]
  b:
    <<: *member
    environment: { <<: *secret, QUORATE_HERE: b }
    volumes: ["data-b:/var/lib/quorate", "./quorate.json:/etc/quorate/quorate.json:ro"]
  c:
    <<: *member
    environment: { <<: *secret, QUORATE_HERE: c }
    volumes: ["data-c:/var/lib/quorate", "./quorate.json:/etc/quorate/quorate.json:ro"]

volumes:
  data-a:
  data-b:
  data-c:
